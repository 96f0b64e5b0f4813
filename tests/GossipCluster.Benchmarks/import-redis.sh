#!/usr/bin/env bash
# Compares `gossip import redis` with `redis-cli --pipe`, each into a fresh `gossip dev`, and shows the peak memory of the import.
# Needs redis-server, GNU time, and a Release build of the command. It uses PORT - 1 to PORT + 30.
#   import-redis.sh PORT [KEYS...]          default: 100000 1000000
set -euo pipefail
http=$1 remote=$(($1 + 10)) ours=$(($1 + 20)) source=$(($1 + 30))
shift
[ $# -gt 0 ] || set -- 100000 1000000
gossip=${GOSSIP:-$(dirname "$0")/../../src/GossipCluster.Cli/bin/Release/net11.0/gossip.dll}
data=$(mktemp -d)

redis-server --bind 127.0.0.1 --port $source --dir "$data" --save '' --logfile log &
trap 'kill $(jobs -p); wait; rm -r "$data"' EXIT

sets() { # KEYS
  awk -v keys="$1" 'BEGIN { for (i = 0; i < keys; i++) printf "*3\r\n$3\r\nSET\r\n$12\r\nkey:%08d\r\n$16\r\nvalue-%010d\r\n", i, i }'
}

await() { # PORT
  timeout 120 bash -c "until [ \"\$(redis-cli -p $1 DEL none 2>&1)\" = 0 ]; do sleep 0.2; done"
}

measure() { # COMMAND...; writes its seconds and its peak memory in KB to $data/time
  dotnet "$gossip" dev --fresh --data "$data/cluster" --port "$http" --remote-port $remote --redis-port $ours >"$data/dev.log" &
  local cluster=$! status=0
  for port in $ours $((ours + 1)) $((ours + 2)); do await $port; done
  command time -o "$data/time" -f '%e %M' "$@" <"$data/sets" >"$data/output" 2>&1 || status=$?
  kill $cluster
  wait $cluster
  [ $status = 0 ] || { cat "$data/output" >&2; exit $status; }
}

await $source
for keys; do
  sets "$keys" >"$data/sets"
  redis-cli -p $source FLUSHALL >/dev/null
  redis-cli -p $source --pipe <"$data/sets" >/dev/null
  measure redis-cli -p $ours --pipe
  read -r piped _ <"$data/time"
  measure dotnet "$gossip" import redis redis://127.0.0.1:$source --node "127.0.0.1:$http"
  tail -n 1 "$data/output"
  awk -v keys="$keys" -v piped="$piped" \
    '{ printf "%d keys: pipeline %.1f s, import %.1f s, ratio %.2f, peak memory %d MB\n", keys, piped, $1, $1 / piped, $2 / 1024 }' \
    "$data/time"
done
