#!/usr/bin/env bash
# Measures clients' latency with and without background work. Needs `gossip` on the PATH and a fresh `gossip dev`.
#   background-work.sh expiry    100,000 keys expire within one second
#   background-work.sh fill      writes a million counters
#   background-work.sh backup DIRECTORY
set -euo pipefail
node=http://127.0.0.1:8091

clients() { # LABEL SECONDS
  gossip bench --node $node,http://127.0.0.1:8092,http://127.0.0.1:8093 --mix increment=50,read=50 --connections 16 --rate 500 --warmup 2s --duration "$2s" 2>/dev/null | sed -n "s/^all/$1/p"
}

write() { # TYPE BUCKET THOUSANDS [UNIX TIME AT WHICH THE KEYS EXPIRE]
  for thousand in $(seq "$3"); do
    seq -f "{\"type\":\"$1\",\"bucket\":\"$2\",\"key\":\"k$thousand-%g\",\"op\":1${4:+,\"ttl\":$((${4:-0} - $(date +%s)))}}" 1000 |
      curl -fsS -o /dev/null -H 'Content-Type: application/x-ndjson' --data-binary @- "$node/batch?include_context=false"
  done
}

case $1 in
  fill) write counters filled 1000 ;;
  expiry)
    curl -fsS -X PUT -H 'Content-Type: application/json' -d '{"props":{"datatype":"counter","ttl":0}}' $node/types/expiring
    clients warm-up 15
    end=$(($(date +%s) + 55))
    write expiring $end 100 $end
    clients before 15
    clients before 15
    sleep $((end - 4 - $(date +%s)))
    for _ in 1 2 3; do clients expiry 15; done ;;
  backup)
    for _ in 1 2 3; do
      clients without 12
      (time gossip backup create "$2" --full --node $node | tail -n 1) &
      clients backup 12
      wait
    done ;;
esac
