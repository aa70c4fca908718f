#!/usr/bin/env bash
# Builds, then runs one tier of the tests, or both. CONTRIBUTING.md describes the tiers.
set -uo pipefail

usage() {
  cat <<'END'
usage: ./test.sh [--quick [COMMIT] | --extended | --all | --long] [--analyze | --no-build]
       ./test.sh --seed N [SIMULATOR OPTIONS]
       ./test.sh --soak [DURATION] [SIMULATOR OPTIONS]

  (no option)  the default tier: every project, real clusters and the simulator
  --quick      the default tier's tests of the projects that changed since COMMIT, and smoke tests;
               COMMIT defaults to where this branch left its upstream, or main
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

tier=default build=plain since='' without_long='&Tier!=Long'
while [ $# -gt 0 ]; do
  case "$1" in
    --quick | --extended | --all | --long)
      [ "$tier" = default ] || usage_error "choose one of --quick, --extended, --all and --long"
      tier=${1#--}
      if [ "$tier" = long ]; then
        tier=all without_long=
        export HOLDFAST_LONG=1
      fi
      if [ "$tier" = quick ] && [[ ${2:--} != -* ]]; then
        since=$(git rev-parse --quiet --verify "$2^{commit}") || usage_error "'$2' is not a commit"
        shift
      fi
      ;;
    --analyze | --no-build)
      [ "$build" = plain ] || usage_error "choose one of --analyze and --no-build"
      build=${1#--}
      ;;
    -h | --help) usage; exit ;;
    *) usage_error "unknown argument '$1'" ;;
  esac
  shift
done

simulator=Holdfast.Simulation.Tests
end_to_end=Holdfast.EndToEnd
# These projects only compute, and use no real time.
background=(Holdfast.{Runtime,Keyspace,Placement,Consensus}.Tests "$simulator")
results=$PWD/.build/test-results/$tier
packages=$PWD/.build/test-packages

includes_extended() { [[ $tier == @(extended|all) ]]; }

fail() {
  echo "$1" >&2
  echo "0 passed, 1 failed, 0 skipped" | tee "$results/summary"
  exit 1
}

# The same rule as IsTestProject in tests/Directory.Build.props.
test_projects() {
  basename -a -s .csproj tests/*/*.csproj | grep -E "\.Tests$|^Holdfast\.Conventions$|^$end_to_end$"
}

# The test projects that changed, and those of the source projects that changed. For a folder without a test project of its own,
# all that name it in their project file. The users of every changed project would be most of the default tier.
affected_projects() {
  local changed folder folders project
  [ -n "$since" ] || since=$(git merge-base HEAD '@{upstream}' 2>/dev/null || git merge-base HEAD main 2>/dev/null || echo HEAD)
  changed=$(git diff --name-only --no-renames "$since" && git ls-files --others --exclude-standard)
  if grep -qE '^((src|tests)/)?[^/]+\.(props|targets)$|^global\.json$' <<<"$changed"; then
    test_projects
    return
  fi
  folders=$(sed -nE 's,^(src|tests|bench)/([^/]+)/.*,\2,p' <<<"$changed" | while read -r folder; do
    if [ -f "tests/$folder.Tests/$folder.Tests.csproj" ]; then echo "/$folder.Tests/"; else echo "/$folder/"; fi
  done | sort -u)
  for project in $(test_projects); do
    if [[ $project == @(Holdfast.Conventions|"$simulator"|"$end_to_end") ]] ||
      { [ -n "$folders" ] && grep -qF "$folders" - "tests/$project/$project.csproj" <<<"/$project/"; }; then
      echo "$project"
    fi
  done
}

# Builds don't depend on timing, so they get the CPU time that the tests leave over. A compiler or MSBuild process that is already
# running has normal priority, so these builds start their own, and share it: a compiler takes a minute to warm up.
lower_build_priority() {
  renice -n 5 "$BASHPID" >/dev/null
  export SharedCompilationId=holdfast-background-$UID MSBUILDDISABLENODEREUSE=1
}

# For processes that only compute. Page faults are slow in a virtual machine, so malloc keeps its memory, and uses huge pages.
keep_freed_memory() {
  export GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.trim_threshold=268435456:glibc.malloc.mmap_threshold=33554432
}

# The compilers allocate much and need no short pauses.
tune_compilers() {
  keep_freed_memory
  export DOTNET_gcServer=0 DOTNET_gcConcurrent=0 DOTNET_GCgen0size=0x20000000 DOTNET_GCRetainVM=1 DOTNET_GCWriteBarrier=3
}

build_projects() {
  local solution=Holdfast.slnx analyze=false list
  tune_compilers
  ! includes_extended || lower_build_priority
  [ "$build" != analyze ] || analyze=true
  if [ "$tier" = quick ]; then
    solution=.build/quick.slnf
    list=$(printf '%s\n' "${projects[@]}" | sed 's,.*,"tests/&/&.csproj",' | paste -sd,)
    echo "{ \"solution\": { \"path\": \"../Holdfast.slnx\", \"projects\": [$list] } }" >"$solution"
  fi
  dotnet build "$solution" -c Release -v quiet -nologo -clp:NoSummary -p:RunAnalyzers=$analyze
}

# The extended tier runs the native executable of the x64 packages, because code that Native AOT breaks fails only at run time. The tier
# starts hundreds of processes, and a native node needs a sixth of the CPU time to start. So with --all, the default tier's end-to-end
# tests use it too, and the smoke test and the tests of the other packages cover the JIT compiler.
build_packages() {
  rm -rf "$packages"
  "tests/$end_to_end/Packages/pack.sh" "$packages" native && tar -xzf "$packages"/packages/*.tar.gz -C "$packages" --strip-components=1
}

build_other_packages() { "tests/$end_to_end/Packages/pack.sh" "$packages" others; }

use_packages() {
  export HOLDFAST_TEST_PACKAGES=$packages
  [ "$(uname -s)-$(uname -m)" != Linux-x86_64 ] || export HOLDFAST_TEST_PROGRAM=$packages/holdfast
}

build_release() { "tests/$end_to_end/Upgrades/released.sh" newest; }

is_in() { [[ " ${*:2} " == *" $1 "* ]]; }

assembly_of() { echo "tests/$1/bin/Release/net10.0/$1.dll"; }

# The filters of the default and the extended tier are complements: each test is in exactly one of them.
filter_of() {
  case "$tier $1" in
    "all "*) echo '(Tier=Extended|Tier!=Extended)' ;;
    "extended "*) echo 'Tier=Extended' ;;
    "quick $simulator") echo 'Tier=Smoke' ;;
    *) echo 'Tier!=Extended' ;;
  esac
}

# list_end_to_end_jobs PREFIX NEEDS FILTER GROUP...: a job for each comma-separated group of folders, and one for all other folders.
# The end-to-end tests run one at a time and take longer than all others together, so the workers share them.
list_end_to_end_jobs() {
  local group folder needs chosen others='' jobs=()
  for group in "${@:4}"; do
    chosen='' needs=$2
    for folder in ${group//,/ }; do
      chosen+="|FullyQualifiedName~$end_to_end.$folder."
      others+="&FullyQualifiedName!~$end_to_end.$folder."
    done
    [[ $needs != packages || $group != Upgrades* ]] || needs=release
    [[ $needs != packages || $group != Packages* ]] || needs=other_packages
    jobs+=("$1.${group%%,*} $end_to_end $needs $3&(${chosen#|})")
  done
  # The other folders take longest. If they came last, one worker would be idle meanwhile.
  printf '%s\n' "$1.others $end_to_end $2 $3$others" "${jobs[@]}"
}

# Prints "JOB PROJECT NEEDS FILTER" for each job. The jobs that need the packages come last, so that the others run while those are built.
# Within each part, the longest jobs come first. The size of an assembly is a good enough guess at its time.
list_jobs() {
  local project native=Tier=Extended
  case "$tier" in
    quick | all) echo "$end_to_end $end_to_end - Tier=Smoke" ;;
    default) list_end_to_end_jobs "$end_to_end" - 'Tier!=Extended' Tools,WebConsole,Tls,Users,Packages ;;
  esac
  for project in "${projects[@]}"; do
    is_in "$project" "$end_to_end" "${background[@]}" ||
      echo "$(stat -c %s "$(assembly_of "$project")" 2>/dev/null || echo 0) $project $project - $(filter_of "$project")"
  done | sort -rn | cut -d' ' -f2-
  for project in Holdfast.Net.Tests Holdfast.Disk.Tests; do
    [ "$tier" = extended ] || ! is_in "$project" "${projects[@]}" || echo "$project.portable $project - $(filter_of "$project")"
  done
  [ "$tier" != all ] || native='Tier!=Smoke'
  ! includes_extended || list_end_to_end_jobs "$end_to_end.Extended" packages "$native" \
    Tools WebConsole Failures,Backups Libraries,RedisCluster Upgrades,Collections Durability Etcd Packages,Platforms,Tls,Users
}

# print_result JOB START: shows the log of a job that failed.
print_result() {
  if [ -f "$results/$1.ok" ]; then
    printf '%5d s  ok      %s\n' $((SECONDS - $2)) "$1"
  else
    printf '%5d s  FAILED  %s\n%s\n' $((SECONDS - $2)) "$1" "$(<"$results/$1.log")"
  fi
}

# stop_if_hung PID LOG: xunit names the running tests in the log when none has started or finished for too long. The option
# --blame-hang-timeout would start one more process for each job, and report every test to it.
stop_if_hung() { grep -q -F '[Long Running Test]' < <(tail -n +1 -f --pid="$1" "$2") && kill "$1"; }

# run_job JOB PROJECT FILTER [HANG TIMEOUT IN SECONDS]
run_job() {
  local started=$SECONDS log=$results/$1.log runner
  # shellcheck disable=SC2094 # the log is followed while it is written
  (
    # The tests run in the foreground, or they would inherit an ignored SIGINT.
    runner=$BASHPID
    [[ $1 != *.portable ]] || export HOLDFAST_BACKEND=portable
    stop_if_hung "$runner" "$log" &
    # Given the project instead of its assembly, MSBuild would evaluate all references again. The session's timeout ends a hung fixture.
    exec dotnet test "$(assembly_of "$2")" --filter "($3)$without_long" --results-directory "$results" \
      --logger "trx;LogFileName=$1.trx" --logger 'console;verbosity=minimal' \
      -- xUnit.DiagnosticMessages=true "xUnit.LongRunningTestSeconds=${4:-480}" RunConfiguration.TestSessionTimeout=3600000
  ) >"$log" 2>&1 </dev/null && [ -f "$results/$1.trx" ] && touch "$results/$1.ok"
  print_result "$1" "$started"
}

# run_build NAME: builds packages or the newest release, and then lets the jobs start that need them.
run_build() {
  local started=$SECONDS
  "build_$1" >"$results/$1.log" 2>&1 </dev/null && touch "$results/$1.ok"
  print_result "$1" "$started"
  touch "$results/claimed/$1.ended"
}

# run_worker FIRST_PORT: takes the next unclaimed job until there is none.
run_worker() {
  local job project needs filter
  export HOLDFAST_E2E_FIRST_PORT=$1
  while read -r job project needs filter; do
    mkdir "$results/claimed/$job" 2>/dev/null || continue
    if [ "$needs" = - ]; then
      run_job "$job" "$project" "$filter"
    else
      until [ -f "$results/claimed/$needs.ended" ]; do sleep 1; done
      [ ! -f "$results/packages.ok" ] || (use_packages && run_job "$job" "$project" "$filter")
    fi
  done <"$results/jobs"
}

run_builds() {
  tune_compilers
  lower_build_priority
  # Built now, while the compiler is warm, and not within a test's timeout. If it fails, the tests that need it say why.
  run_build release &
  run_build packages
  # All end-to-end jobs wait for the native executable, but only a late one needs the other packages.
  renice -n 10 "$BASHPID" >/dev/null
  run_build other_packages
  wait
}

# No job waits for the background projects, so they have the lowest priority, and get the CPU time that waiting tests leave over.
run_background() {
  local project
  renice -n 19 "$BASHPID" >/dev/null
  keep_freed_memory
  # Until the workers wait for the packages, they would get no CPU time, and would seem to hang.
  while includes_extended && [ ! -d "$results/claimed/$end_to_end.Extended.others" ]; do sleep 1; done
  for project in "${background[@]}"; do
    [ "$project" != "$simulator" ] || optimize_hot_code
    ! is_in "$project" "${projects[@]}" || run_job "$project" "$project" "$(filter_of "$project")" 1200
  done
}

stop_jobs() {
  local group
  for group in $(jobs -p); do
    kill -- "-$group" 2>/dev/null
  done
  exit 130
}

run_jobs() {
  list_jobs >"$results/jobs"
  mkdir "$results/claimed"
  # With job control, each worker has a process group to stop, and its tests don't inherit an ignored SIGINT.
  set -m
  run_worker 11000 &
  run_worker 16000 &
  ! includes_extended || run_builds &
  run_background &
  set +m
  wait
  rm -r "$results/claimed"
}

# A job that failed without a failed test, because it crashed or hung, counts as one failure.
count_broken_jobs() {
  local job broken=0
  ! includes_extended || [[ -f $results/packages.ok && -f $results/other_packages.ok ]] || broken=1
  for job in $(cut -d' ' -f1 "$results/jobs") $(printf '%s\n' "${projects[@]}" | grep -Fx "$(printf '%s\n' "${background[@]}")"); do
    [ -f "$results/$job.ok" ] || grep -qs '<UnitTestResult .* outcome="Failed"' "$results/$job.trx" || broken=$((broken + 1))
  done
  echo "$broken"
}

report() {
  local passed failed skipped
  cat "$results"/*.trx | awk -v strict="${CI:-}" -f .ci/results.awk | LC_ALL=C sort -rn >"$results/tests.tsv"
  awk -F '\t' 'NR == 1 { print "\nThe slowest tests:" } NR <= 20 { printf "%7.1f s  %s\n", $1, $3 }' "$results/tests.tsv"
  echo
  awk -F '\t' '$2 != "passed" { print $2 ": " $3 ($4 == "" ? "" : " (" $4 ")") }' "$results/tests.tsv"
  read -r passed failed skipped < <(
    awk -F '\t' '{ n[$2]++ } END { print n["passed"] + 0, n["failed"] + 0, n["skipped"] + 0 }' "$results/tests.tsv")
  failed=$((failed + $(count_broken_jobs)))
  [ $((passed + failed)) -gt 0 ] || fail "no test ran"
  echo "The run took $((SECONDS / 60)) min $((SECONDS % 60)) s, of which $setup_seconds s for tools and the build."
  echo "$passed passed, $failed failed, $skipped skipped" | tee "$results/summary"
  [ "$failed" -eq 0 ]
}

rm -rf "$results"
mkdir -p "$results"
if [ "$tier" = quick ]; then
  mapfile -t projects < <(affected_projects)
else
  mapfile -t projects < <(test_projects)
fi

# Installing mostly waits for the network, so the build runs meanwhile.
trap stop_jobs INT TERM HUP
set -m
{ [ "$build" = no-build ] || build_projects; } </dev/null &
set +m
building=$!
install_default_tools
! includes_extended || install_extended_tools
wait "$building" || fail "the build failed"
setup_seconds=$SECONDS

run_jobs
report
