#!/usr/bin/env bash
# Builds, then runs one tier of the tests, or both. CONTRIBUTING.md describes the tiers.
set -uo pipefail

usage() {
  cat <<'END'
usage: ./test.sh [--quick | --extended | --all | --long] [--analyze | --no-build]
       ./test.sh --seed N [SIMULATOR OPTIONS]
       ./test.sh --soak [DURATION] [SIMULATOR OPTIONS]

  (no option)  the default tier: every project, real clusters and the simulator
  --quick      the conventions, two seeds of the simulator and one real cluster
  --extended   the tests that the default tier leaves out
  --all        the default and the extended tier
  --long       the same with more seeds and inputs, and the tests of the long tier
  --analyze    run the analyzers in the build
  --no-build   use the last build
  --seed N     one seed of the simulator, with its event log
  --soak       the simulator with new seeds, for an hour by default

The last line is "N passed, N failed, N skipped". Logs and timings stay in .build/test-results.
With CI=true, a test that is skipped for a missing tool counts as failed.
On macOS, only the tests in tests/Portable.slnf run, and only --seed and --soak are available.
END
}

usage_error() {
  echo "test.sh: $1" >&2
  usage >&2
  exit 2
}

cd -- "$(dirname -- "${BASH_SOURCE[0]}")" || exit
# shellcheck source=.ci/tools.sh
source .ci/tools.sh
# All projects share one compiler process. It stays warm for the next run, and exits when it has been idle for ten minutes.
export UseSharedCompilation=true DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
# Most processes of a run exit before profile-guided or early recompilation pays off.
export DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=0x400
# Tests and compilers call new methods all the time, which by default postpones the optimization of their hot ones.
export DOTNET_TC_CallCountingDelayMs=0
# Mapping each compiled method twice, for writing and for running, slows down every start.
export DOTNET_EnableWriteXorExecute=0

# The simulator runs the same code for minutes, and with the runtime's defaults a seed takes a quarter less time.
optimize_hot_code() { unset DOTNET_TieredPGO DOTNET_TC_CallCountThreshold; }

simulate() { exec dotnet run --project tests/Holdfast.Simulation -c Release -p:RunAnalyzers=false -- "$@"; }

case "${1:-}" in
  --seed) [ $# -gt 1 ] || usage_error "--seed needs a number"; simulate "$@" ;;
  --soak) optimize_hot_code; simulate --soak "${2:-60m}" "${@:3}" ;;
esac

# Up to here, the script must work with the bash 3.2 of macOS. test.cmd runs the same tests on Windows.
if [ "$(uname -s)" != Linux ]; then
  case "${1:-}" in
    '') exec dotnet test tests/Portable.slnf -c Release -p:RunAnalyzers=false --settings tests/Portable.runsettings ;;
    -h | --help) usage; exit ;;
    *) echo "test.sh: $1 needs Linux; without options, the tests for all platforms run" >&2; exit 2 ;;
  esac
fi

tier=default build=plain
for option; do
  case "$option" in
    --quick | --extended | --all | --long)
      [ "$tier" = default ] || usage_error "choose one of --quick, --extended, --all and --long"
      tier=${option#--}
      ;;
    --analyze | --no-build)
      [ "$build" = plain ] || usage_error "choose one of --analyze and --no-build"
      build=${option#--}
      ;;
    -h | --help) usage; exit ;;
    *) usage_error "unknown argument '$option'" ;;
  esac
done

case "$tier" in
  default) filter='Tier!=Extended' ;;
  quick) filter='Tier=Smoke|FullyQualifiedName~Holdfast.Conventions.' ;;
  extended) filter='Tier=Extended&Tier!=Long' ;;
  all) filter='Tier!=Long' ;;
  long) filter='FullyQualifiedName~Holdfast.'; export HOLDFAST_LONG=1 ;;
esac
results=$PWD/.build/test-results/$tier
packages=$PWD/.build/test-packages

includes_extended() { [[ $tier == @(extended|all|long) ]]; }

# step NAME COMMAND...: logs the command's output, and shows it after a failure.
step() {
  local started=$SECONDS
  if "${@:2}" >"$results/$1.log" 2>&1 </dev/null; then
    printf '%5d s  ok      %s\n' $((SECONDS - started)) "$1"
  else
    printf '%5d s  FAILED  %s\n%s\n' $((SECONDS - started)) "$1" "$(<"$results/$1.log")"
    # A crash or a hang must count even though no test has failed.
    grep -qs '<UnitTestResult .* outcome="Failed"' "$results/$1.trx" || touch "$results/$1.broken"
    return 1
  fi
}

# run_tests NAME FILTER PROJECT...: two projects at a time. Given their folders, MSBuild would evaluate all references again.
run_tests() {
  local project assemblies=()
  for project in "${@:3}"; do
    assemblies+=("tests/$project/bin/Release/net11.0/$project.dll")
  done
  step "$1" dotnet test "${assemblies[@]}" --filter "$2" --results-directory "$results" --logger "trx;LogFileName=$1.trx" \
    --logger 'console;verbosity=minimal' --blame-hang-timeout "${hang_timeout:-8m}" --blame-hang-dump-type none \
    -- RunConfiguration.MaxCpuCount=2
}

# For processes that only compute. Page faults are slow in a virtual machine, so malloc keeps its memory, and uses huge pages.
keep_freed_memory() {
  export GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.trim_threshold=268435456:glibc.malloc.mmap_threshold=33554432
}

# The compilers allocate much and need no short pauses. They have their own low-priority processes, so that they don't delay tests.
compile() (
  keep_freed_memory
  export DOTNET_gcServer=0 DOTNET_gcConcurrent=0 DOTNET_GCgen0size=0x20000000 DOTNET_GCRetainVM=1 DOTNET_GCWriteBarrier=3
  export SharedCompilationId=holdfast-background-$UID MSBUILDDISABLENODEREUSE=1
  nice -n 5 "$@"
)

build_solution() {
  local analyze=false
  [ "$build" != analyze ] || analyze=true
  [ "$build" = no-build ] || compile dotnet build Holdfast.slnx -c Release -v quiet -nologo -clp:NoSummary -p:RunAnalyzers=$analyze
}

# The newest release is built now, and not within a test's timeout. If that fails, the tests that need it say why.
build_packages() {
  rm -rf "$packages"
  compile tests/Holdfast.EndToEnd/Upgrades/released.sh newest
  compile tests/Holdfast.EndToEnd/Packages/pack.sh "$packages" &&
    tar -xzf "$packages"/packages/*.tar.gz -C "$packages" --strip-components=1
}

# These tests use no real time, so they take the CPU time that the others leave over.
run_deterministic_tests() (
  renice -n 19 "$BASHPID" >/dev/null
  keep_freed_memory
  optimize_hot_code
  hang_timeout=30m run_tests deterministic "$filter" Holdfast.{Simulation,Runtime,Keyspace}.Tests
)

run_component_tests() {
  local projects
  mapfile -t projects < <(basename -a -s .csproj tests/*.Tests/*.csproj | grep -vE 'Simulation|Runtime|Keyspace' | sort -r)
  run_tests components "$filter" "${projects[@]}" Holdfast.Conventions
  HOLDFAST_BACKEND=portable run_tests portable-io "$filter" Holdfast.Io.Tests
}

# With the extended tier, these tests run the native executable, because code that Native AOT breaks fails only at run time. A native node
# also needs a sixth of the CPU time to start. The smoke test and the tests of the other packages cover the JIT compiler.
run_end_to_end_tests() {
  if includes_extended; then
    [ "$tier" = extended ] || run_tests smoke Tier=Smoke Holdfast.EndToEnd
    wait "$packing" || return
    export HOLDFAST_TEST_PACKAGES=$packages
    [ "$(uname -m)" != x86_64 ] || export HOLDFAST_TEST_PROGRAM=$packages/holdfast
  fi
  run_tests end-to-end "$filter" Holdfast.EndToEnd
}

run_all_tests() {
  run_deterministic_tests &
  if includes_extended; then
    step packages build_packages &
    packing=$!
  fi
  run_component_tests
  run_end_to_end_tests
  wait
}

report() {
  local passed failed skipped
  find "$results" -name '*.trx' -exec cat {} + | awk -v strict="${CI:-}" -f .ci/results.awk | LC_ALL=C sort -rn >"$results/tests.tsv"
  awk -F '\t' 'NR == 1 { print "\nThe slowest tests:" } NR <= 20 { printf "%7.1f s  %s\n", $1, $3 }' "$results/tests.tsv"
  echo
  awk -F '\t' '$2 != "passed" { print $2 ": " $3 ($4 == "" ? "" : " (" $4 ")") }' "$results/tests.tsv"
  read -r passed failed skipped < <(
    awk -F '\t' '{ n[$2]++ } END { print n["passed"] + 0, n["failed"] + 0, n["skipped"] + 0 }' "$results/tests.tsv")
  failed=$((failed + $(find "$results" -name '*.broken' | wc -l)))
  [ $((passed + failed)) -gt 0 ] || { echo "no test ran" >&2; failed=1; }
  echo "The run took $((SECONDS / 60)) min $((SECONDS % 60)) s."
  echo "$passed passed, $failed failed, $skipped skipped" | tee "$results/summary"
  [ "$failed" -eq 0 ]
}

rm -rf "$results"
mkdir -p "$results"

# With job control, each job has a process group to stop, and the tests don't inherit an ignored SIGINT.
set -m
trap 'for job in $(jobs -p); do kill -- "-$job"; done 2>/dev/null; exit 130' INT TERM HUP

# Installing mostly waits for the network, so the build runs meanwhile.
step build build_solution &
building=$!
install_default_tools
! includes_extended || install_extended_tools
if wait "$building"; then
  run_all_tests &
  wait
fi
report
