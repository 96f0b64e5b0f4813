#!/usr/bin/env bash
# Prints the share of a node's CPU time that goes to slow requests, hot keys, sizes and the statistics of commands.
# Start the node with DOTNET_PerfMapEnabled=1 and DOTNET_EnableWriteXorExecute=0, so that perf knows its methods. Warm it up first.
#
#   top-cost.sh PID COMMAND...     samples the node while COMMAND sends requests
#
# A sample counts if such a method is anywhere on its stack. Code that the compiler has inlined elsewhere is missed.
set -euo pipefail
[ $# -ge 2 ] || { echo "Usage: top-cost.sh PID COMMAND..." >&2; exit 2; }

samples=$(mktemp)
trap 'rm -f "$samples" "$samples.old"' EXIT
perf record --quiet --event cpu-clock --freq 999 -g --pid "$1" --output "$samples" -- "${@:2}" >/dev/null

classes='RequestRecorder|RequestProfile|RequestTimer|InputClock|HotKeys|SizeSurvey|NodeTop|TopMerge|TopEndpoints|HttpSource|CommandTotals'
perf script --input "$samples" --fields ip,sym | awk -v RS= -v pattern="($classes)(::|[+]<)|::(AddCall|TotalsOf|get_CurrentUse)" '
  $0 ~ pattern { counted++ }
  END { printf "%.2f %% of %d samples\n", 100 * counted / NR, NR }
'
