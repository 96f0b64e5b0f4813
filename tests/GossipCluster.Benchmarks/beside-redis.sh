#!/usr/bin/env bash
# Compares a fresh `gossip dev --redis-port PORT` with Redis, in alternating runs. Needs redis-server, and a Release build of this project.
#   beside-redis.sh PORT PID_OF_N2 PID_OF_N3
# GARNET: the path of garnet-server, as a second peer with one copy. COUNT: commands in a run without pipelines. ROUNDS: runs of each.
# VALKEY: the path of valkey-server, as a peer that answers only when a second disk has the write.
set -euo pipefail
ours=$1 redis=$(($1 + 10)) garnet=${GARNET:+$(($1 + 13))} followers=("$2" "$3") count=${COUNT:-40000} rounds=${ROUNDS:-3}
valkey=${VALKEY:+$(($1 + 14))}
load=${BENCHMARKS:-$(dirname "$0")/bin/Release/net11.0/GossipCluster.Benchmarks.dll}
data=$(mktemp -d)
servers=()
trap 'kill -CONT "${servers[@]}" "${followers[@]}" || true; kill "${servers[@]}" || true; wait; rm -r "$data"' EXIT

start_redis() { # PORT OPTION...
  mkdir "$data/$1"
  "${server:-redis-server}" --bind 127.0.0.1 --dir "$data/$1" --save '' --appendonly yes --appendfsync always --repl-diskless-sync-delay 0 \
    --logfile log --port "$@" &
  servers+=($!)
}

start_redis $((redis + 1)) --replicaof 127.0.0.1 $redis
start_redis $((redis + 2)) --replicaof 127.0.0.1 $redis
followers+=("${servers[@]}")
start_redis $redis --min-replicas-to-write 2 --min-replicas-max-lag 2
if [ -n "$valkey" ]; then
  server=$VALKEY start_redis $((valkey + 1)) --replicaof 127.0.0.1 "$valkey"
  server=$VALKEY start_redis $((valkey + 2)) --replicaof 127.0.0.1 "$valkey"
  server=$VALKEY start_redis "$valkey" --min-replicas-to-write 2
fi
if [ -n "$garnet" ]; then
  "$GARNET" --bind 127.0.0.1 --port "$garnet" --checkpointdir "$data/garnet" --memory 256m \
    --aof --aof-commit-wait --device-type RandomAccess >"$data/garnet.log" &
  servers+=($!)
fi

for port in $redis $garnet $valkey; do
  timeout 60 bash -c "until [ \"\$(redis-cli -p $port SET started yes 2>&1)\" = OK ]; do sleep 0.2; done"
done

set_rate() { # PORT PIPELINE [COMMAND AFTER EACH PIPELINE]
  DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS=1 dotnet "$load" redis-load "$@"
}

rate() { # PORT TEST PIPELINE
  redis-benchmark -p "$1" -t "$2" -P "$3" -c 64 -r 10000 -d 100 -n $(($3 > 1 ? 5 * count : count)) --csv | tail -n 1 | cut -d '"' -f 4
}

round() { # TEST PIPELINE: prints the rates of the peer, of the cluster, and of Garnet, which has no replica to wait for
  case $1 in
    set+waitaof) echo "$(set_rate "$valkey" "$2" 'WAITAOF 1 1 0') $(set_rate "$ours" "$2")" ;;
    *) echo "$(rate $redis "$@") $(rate "$ours" "$@") $([ -z "$garnet" ] || rate "$garnet" "$@")" ;;
  esac
}

for test in set incr get; do for pipeline in 16 1; do round $test $pipeline >/dev/null; done; done # Warms up the compilers.
for test in ${valkey:+set+waitaof} set incr get; do
  peer=$([ "$test" = set+waitaof ] && echo Valkey || echo Redis)
  for pipeline in 1 16; do
    for _ in $(seq "$rounds"); do round "$test" $pipeline; done |
      awk '{ printf "%.2f %d %d %d\n", $2 / $1, $1, $2, $3 }' | sort -n |
      awk -v name="$test -P $pipeline" -v peer="$peer" -v middle=$(((rounds + 1) / 2)) '
        { ratio[NR] = $1 }
        NR == middle { rates = peer " " $2 "/s, " ($4 ? "Garnet " $4 "/s, " : "") "ours " $3 "/s" }
        END { print name ": " rates ", ours to " peer " " ratio[middle] " (" ratio[1] " to " ratio[NR] ")" }'
  done
done

kill -STOP "${followers[@]}"
sleep 5
for port in $redis $ours; do
  echo "port $port without other copies: $(redis-cli -p "$port" -r 1000 SET cut yes | grep . | sort | uniq -c)"
done
