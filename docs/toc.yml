# The contents of the site. Each page is listed under its own title.
- name: Start
  items:
    - href: ../README.md
    - href: start/install.md
    - href: start/quick-start.md
    - href: start/concepts.md
    - href: start/guarantees.md
    - href: start/limits.md
    - href: start/healing.md
    - href: ../CHANGELOG.md
- name: Recipes
  items:
    - href: recipes/cart.md
    - href: recipes/orders.md
    - href: recipes/lock.md
    - href: recipes/stock.md
    - href: recipes/sessions.md
    - href: recipes/rate-limit.md
    - href: recipes/job-queue.md
- name: Develop
  items:
    - href: develop/http.md
    - href: develop/documents.md
    - href: develop/queries.md
    - href: develop/dotnet.md
    - href: develop/dotnet-documents.md
    - href: develop/dotnet-transactions.md
    - href: develop/offline.md
    - href: develop/change-feed.md
    - href: develop/offline-endpoint.md
    - href: develop/scripts.md
    - href: develop/import-export.md
    - href: develop/moving-from-redis.md
    - href: develop/moving-from-riak.md
    - href: develop/moving-from-akka-distributeddata.md
    - href: samples/Shop/README.md
    - href: samples/Tills/README.md
    - href: samples/RedisApp/README.md
- name: Operate
  items:
    - href: operate/production.md
    - href: operate/kubernetes.md
    - href: operate/security.md
    - href: operate/operating.md
    - href: operate/backup.md
    - href: operate/backup-storage.md
    - href: operate/purge.md
    - href: operate/upgrading.md
    - href: operate/regions.md
    - href: operate/devices.md
    - href: operate/cli.md
    - href: operate/dashboard.md
    - href: operate/slow-requests.md
    - href: operate/petabridge-cmd.md
    - href: operate/benchmarks.md
- name: Incidents
  items:
    - href: incidents/node-down.md
    - href: incidents/disk-lost.md
    - href: incidents/memory-full.md
    - href: incidents/network-split.md
    - href: incidents/majority-lost.md
    - href: incidents/deleted-by-mistake.md
- name: Reference
  items:
    - href: reference/cli.md
    - href: reference/configuration.md
    - href: reference/expert-settings.md
    - href: reference/metrics.md
    - href: reference/redis-commands.md
    - href: reference/offline-protocol.md
    - href: reference/older-upgrades.md
- name: Contribute
  items:
    - href: architecture.md
    - href: design.md
    - href: deciding.md
    - href: contributing.md
    - href: testing.md
