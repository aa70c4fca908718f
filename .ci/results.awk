# Turns the test runner's TRX files into one line per test: seconds, outcome, name, and the reason of a skip or failure, separated by
# tabs. With strict=true a skip is a failure, unless the machine can't support the test whatever is installed.

function attribute(name) {
  match($0, " " name "=\"[^\"]*\"")
  return RSTART ? unescape(substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4)) : ""
}

function unescape(text) {
  gsub(/&quot;/, "\"", text)
  gsub(/&lt;/, "<", text)
  gsub(/&gt;/, ">", text)
  gsub(/&amp;/, "\\&", text)
  gsub(/\t/, " ", text)
  return text
}

function flush() {
  if (outcome == "skipped" && strict == "true" && reason !~ /^unsupported on this machine: /) {
    outcome = "failed"
    reason = "skipped in CI: " reason
  }
  if (outcome != "") {
    printf "%.3f\t%s\t%s\t%s\n", seconds, outcome, test, reason
  }
  outcome = reason = ""
}

/<UnitTestResult / {
  flush()
  test = attribute("testName")
  split(attribute("duration"), time, ":")
  seconds = time[1] * 3600 + time[2] * 60 + time[3]
  outcome = attribute("outcome")
  outcome = outcome == "Passed" ? "passed" : outcome == "NotExecuted" ? "skipped" : "failed"
}

outcome == "skipped" && reason == "" && sub(/^ *<(Message|StdOut)>/, "") {
  sub(/<\/(Message|StdOut)>.*/, "")
  reason = unescape($0)
}

outcome == "failed" && reason == "" && sub(/^ *<Message>/, "") {
  sub(/<\/Message>.*/, "")
  reason = substr(unescape($0), 1, 500)
}

/<\/Results>/ { flush() }

END { flush() }
