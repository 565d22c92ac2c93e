# shellcheck shell=bash
# Sourced by scripts/test.sh: counts and reports what the test hosts have written. Needs ROOT (eng/env.sh).

RESULTS="$ROOT/artifacts/${SWIM_TEST_RESULTS:-tests}"
passed=0 failed=0 skipped=0

# One attribute of the <Counters> line of a result file; 0 if the file or the line is missing.
counter() {
  local value
  value="$(sed -nE "s/.*<Counters [^>]*\\b$2=\"([0-9]+)\".*/\\1/p" "$1" 2>/dev/null | head -n 1)"
  echo "${value:-0}"
}

# count_results PROJECT STATUS MAY_BE_EMPTY. A host that crashed or hung leaves no file, no counts, or only those of the tests before it:
# each is a failure. So is a project without tests, unless MAY_BE_EMPTY is set.
count_results() {
  local name="$1" trx="$RESULTS/$1.trx" status="$2" total executed good bad
  total="$(counter "$trx" total)" executed="$(counter "$trx" executed)" good="$(counter "$trx" passed)"
  bad=$((executed - good))
  if [[ ! -f $trx || ($total == 0 && -z $3) ]] || ((status != 0 && bad == 0)); then
    echo "$name: the test host ended with status $status after $executed tests without a failed one" >&2
    bad=$((bad + 1))
  fi
  passed=$((passed + good)) failed=$((failed + bad)) skipped=$((skipped + total - executed))
}

# Prints each reason for a skip, after the number of tests that gave it.
skip_reasons() {
  sed -nE '/<UnitTestResult .*outcome="NotExecuted"/,/<\/UnitTestResult>/s/.*<Message>(.*)<\/Message>.*/\1/p' "$RESULTS"/*.trx |
    sort | uniq -c
}

# report_skips STRICT: if STRICT is 1, tests whose reason names a package to install count as failed.
report_skips() {
  local count reason
  ((skipped > 0)) || return 0
  while read -r count reason; do
    if [[ $1 == 1 && $reason == *'apt-get install'* ]]; then
      echo "FAILED, since these must run ($count): $reason"
      failed=$((failed + count)) skipped=$((skipped - count))
    else
      echo "Skipped ($count): $reason"
    fi
  done < <(skip_reasons)
}

# Merges the coverage of all test projects, and prints that of each assembly.
report_coverage() {
  local report=artifacts/coverage
  rm -rf "$report"
  dotnet tool restore --verbosity quiet >/dev/null
  dotnet reportgenerator "-reports:$RESULTS/*/coverage.cobertura.xml" "-targetdir:$report" '-reporttypes:Html;TextSummary' -verbosity:Error
  grep -E '^(  (Line|Branch) coverage|[^ ].*%)' "$report/Summary.txt" | tr -s ' '
  echo "Each line: $report/index.html"
}

# Succeeds if a test has passed and none has failed. scripts/check.sh adds up the counts.
report_counts() {
  local summary="$passed passed, $failed failed"
  if ((skipped > 0)); then summary+=", $skipped skipped"; fi
  if ((passed + failed + skipped == 0)); then echo "No test matches the filter." >&2; fi
  echo "$summary" | tee -a "$RESULTS/summary" "${SWIM_TEST_COUNTS:-/dev/null}"
  ((failed == 0 && passed > 0))
}
