#!/usr/bin/env bash
# Builds, then runs one tier of the tests. CONTRIBUTING.md describes the tiers.
set -uo pipefail

usage() {
  cat <<'END'
usage: ./test.sh [--quick [COMMIT] | --extended] [--analyze | --no-build]
       ./test.sh --seed N [SIMULATOR OPTIONS]
       ./test.sh --soak [DURATION] [SIMULATOR OPTIONS]

  (no option)  the default tier: every project, real clusters and the simulator
  --quick      the default tier's tests of the projects that changed since COMMIT, and smoke tests;
               COMMIT defaults to where this branch left its upstream, or main
  --extended   the tests that the default tier leaves out
  --analyze    run the analyzers in the build
  --no-build   use the last build
  --seed N     one seed of the simulator, with its event log
  --soak       the simulator with new seeds, for an hour by default

The last line is "N passed, N failed, N skipped". Logs and timings stay in .build/test-results.
With CI=true, a test that is skipped for a missing tool counts as failed.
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

# The simulator runs the same code for minutes, and with the runtime's defaults a seed takes a quarter less time.
optimize_hot_code() { unset DOTNET_TieredPGO DOTNET_TC_CallCountThreshold; }

simulate() { exec dotnet run --project tests/Holdfast.Simulation -c Release -p:RunAnalyzers=false -- "$@"; }

case "${1:-}" in
  --seed) [ $# -gt 1 ] || usage_error "--seed needs a number"; simulate "$@" ;;
  --soak) optimize_hot_code; simulate --soak "${2:-60m}" "${@:3}" ;;
esac

tier=default build=plain since=
while [ $# -gt 0 ]; do
  case "$1" in
    --quick | --extended)
      [ "$tier" = default ] || usage_error "choose one tier; .ci/run runs all tests"
      tier=${1#--}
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
results=$PWD/.build/test-results/$tier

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

build_projects() {
  local solution=Holdfast.slnx analyze=false list
  [ "$build" != analyze ] || analyze=true
  if [ "$tier" = quick ]; then
    solution=.build/quick.slnf
    list=$(printf '%s\n' "${projects[@]}" | sed 's,.*,"tests/&/&.csproj",' | paste -sd,)
    echo "{ \"solution\": { \"path\": \"../Holdfast.slnx\", \"projects\": [$list] } }" >"$solution"
  fi
  dotnet build "$solution" -c Release -v quiet -nologo -clp:NoSummary -p:RunAnalyzers=$analyze
}

# The extended tier runs the native executable of the x64 packages, because code that Native AOT breaks fails only at run time. The tier
# starts hundreds of processes, and a native node needs a sixth of the CPU time to start. The default tier covers the JIT compiler.
publish_program() {
  local target=$PWD/.build/test-program
  [ "$(uname -s)-$(uname -m)" = Linux-x86_64 ] || return 0
  export HOLDFAST_TEST_PROGRAM=$target/holdfast
  rm -rf "$target"
  COMPRESSION=1 deploy/linux/pack.sh "$target" linux-x64 -p:RunAnalyzers=false &&
    tar -xzf "$target"/*.tar.gz -C "$target" --strip-components=1
}

assembly_of() { echo "tests/$1/bin/Release/net10.0/$1.dll"; }

# The filters of the default and the extended tier are complements: each test is in exactly one of them.
filter_of() {
  case "$tier $1" in
    "extended "*) echo 'Tier=Extended' ;;
    "quick $simulator" | "quick $end_to_end") echo 'Tier=Smoke' ;;
    *) echo 'Tier!=Extended' ;;
  esac
}

# Prints "JOB PROJECT FILTER" for each job, the longest first. The size of an assembly is a good enough guess at its time.
list_jobs() {
  local project filter folder first='' second=''
  filter=$(filter_of "$end_to_end")
  if [ "$tier" = quick ]; then
    echo "$end_to_end $end_to_end $filter"
  else
    # The end-to-end tests run one at a time and take longer than all others together, so they are split into two complementary jobs.
    for folder in Tools WebConsole Tls Users Packages; do
      first+="|FullyQualifiedName~$end_to_end.$folder."
      second+="&FullyQualifiedName!~$end_to_end.$folder."
    done
    echo "$end_to_end.1 $end_to_end $filter&(${first#|})"
    echo "$end_to_end.2 $end_to_end $filter$second"
  fi
  for project in "${projects[@]}"; do
    [[ $project == @("$simulator"|"$end_to_end") ]] ||
      echo "$(stat -c %s "$(assembly_of "$project")" 2>/dev/null || echo 0) $project $project $(filter_of "$project")"
  done | sort -rn | cut -d' ' -f2-
}

# run_job JOB PROJECT FILTER [HANG TIMEOUT]
run_job() {
  local started=$SECONDS log=$results/$1.log
  # Given the project instead of its assembly, MSBuild would evaluate all references again.
  if dotnet test "$(assembly_of "$2")" --filter "$3" --blame-hang-timeout "${4:-8min}" --results-directory "$results" \
    --logger "trx;LogFileName=$1.trx" --logger 'console;verbosity=minimal' >"$log" 2>&1 </dev/null && [ -f "$results/$1.trx" ]; then
    touch "$results/$1.ok"
    printf '%5d s  ok      %s\n' $((SECONDS - started)) "$1"
  else
    printf '%5d s  FAILED  %s\n%s\n' $((SECONDS - started)) "$1" "$(<"$log")"
  fi
}

# run_worker FIRST_PORT: takes the next unclaimed job until there is none.
run_worker() {
  local job project filter
  export HOLDFAST_E2E_FIRST_PORT=$1
  while read -r job project filter; do
    if mkdir "$results/claimed/$job" 2>/dev/null; then
      run_job "$job" "$project" "$filter"
    fi
  done <"$results/jobs"
}

# The simulator has its own clock, so a busy machine can't disturb it: it gets the CPU time that the workers leave over.
run_simulator() {
  renice -n 19 "$BASHPID" >/dev/null
  optimize_hot_code
  run_job "$simulator" "$simulator" "$(filter_of "$simulator")" 20min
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
  trap stop_jobs INT TERM HUP
  # With job control, each worker has a process group to stop, and its tests don't inherit an ignored SIGINT.
  set -m
  run_worker 11000 &
  run_worker 16000 &
  run_simulator &
  set +m
  wait
  rm -r "$results/claimed"
}

# A job that failed without a failed test, because it crashed or hung, counts as one failure.
count_broken_jobs() {
  local job broken=0
  for job in $(cut -d' ' -f1 "$results/jobs") "$simulator"; do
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
  echo "The $tier tier took $((SECONDS / 60)) min $((SECONDS % 60)) s, of which $setup_seconds s for tools and the build."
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

install_default_tools
[ "$tier" != extended ] || install_extended_tools
[ "$build" = no-build ] || build_projects || fail "the build failed"
[ "$tier" != extended ] || publish_program || fail "publishing the program failed"
# Built here so that it doesn't count against a test's timeout. If it fails, the tests that need it say why.
[ "$tier" != extended ] || "tests/$end_to_end/Upgrades/released.sh" >/dev/null
setup_seconds=$SECONDS

run_jobs
report
