#!/usr/bin/env bash
# Compares a fresh `gossip dev --redis-port PORT` with Redis, in alternating runs. Needs redis-server, and a Release build of this project.
#   beside-redis.sh PORT PID_OF_N2 PID_OF_N3
set -euo pipefail
ours=$1 redis=$(($1 + 10)) followers=("$2" "$3")
load=${BENCHMARKS:-$(dirname "$0")/bin/Release/net10.0/GossipCluster.Benchmarks.dll}
data=$(mktemp -d)

start_redis() { # PORT OPTION...
  mkdir "$data/$1"
  redis-server --bind 127.0.0.1 --dir "$data/$1" --save '' --appendonly yes --appendfsync always --repl-diskless-sync-delay 0 --logfile log --port "$@" &
}

start_redis $redis --min-replicas-to-write 1 --min-replicas-max-lag 2
primary=$!
start_redis $((redis + 1)) --replicaof 127.0.0.1 $redis
replica=$!
trap 'kill -CONT $replica "${followers[@]}"; kill $primary $replica; wait; rm -r "$data"' EXIT
timeout 30 bash -c "until [ \"\$(redis-cli -p $redis SET started yes 2>&1)\" = OK ]; do sleep 0.2; done"

rate() { # PORT TEST PIPELINE
  if [ "$2" = set+wait ]; then DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS=1 dotnet "$load" redis-load "$1" "$3"
  else redis-benchmark -p "$1" -t "$2" -P "$3" -c 64 -r 10000 -n $(($3 > 1 ? 200000 : 40000)) --csv | tail -n 1 | cut -d '"' -f 4
  fi
}

for test in set incr get set+wait; do for pipeline in 16 1; do rate $ours $test $pipeline >/dev/null; done; done # Warms up the compiler.
for test in set+wait set incr get; do
  for pipeline in 1 16; do
    for _ in 1 2 3; do echo "$(rate $redis $test $pipeline) $(rate $ours $test $pipeline)"; done |
      awk '{ printf "%.2f %d %d\n", $2 / $1, $1, $2 }' | sort -n |
      awk -v name="$test -P $pipeline" '{ ratio[NR] = $1 } NR == 2 { rates = "Redis " $2 "/s, ours " $3 "/s" } END { print name ": " rates ", ratio " ratio[2] " (" ratio[1] " to " ratio[3] ")" }'
  done
done

kill -STOP $replica "${followers[@]}"
sleep 5
for port in $redis $ours; do echo "port $port without other copies: $(redis-cli -p $port -r 1000 SET cut yes | grep . | sort | uniq -c)"; done
