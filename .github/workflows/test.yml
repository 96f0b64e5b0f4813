# Runs the tests on Linux, Windows and macOS, compiles the adapter for pbm, and builds and starts the image.
name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

env:
  DOTNET_NOLOGO: 1
  DOTNET_CLI_TELEMETRY_OPTOUT: 1

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {system: ubuntu-24.04, rid: linux-x64}
          - {system: windows-2025, rid: win-x64}
          - {system: macos-15, rid: osx-arm64}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - run: dotnet build -p:Analyze=true
      - run: dotnet test
      - run: dotnet tool restore
      - name: Build the archive, and start its programs
        run: dotnet cake --target=Archives --rid=${{ matrix.rid }}

  # The solution compiles the adapter only against copies of Petabridge.Cmd's signatures. This job uses the real package.
  pbm:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - run: dotnet build -c Release src/GossipCluster.Node -p:PetabridgeCmd=true

  image:
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 30
    env:
      COMPOSE_FILE: docker/compose.yaml
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Start three nodes
        run: |
          docker compose up --build --wait
          timeout 120 sh -c 'until docker compose exec -T n1 gossip cluster status; do sleep 2; done'
      - name: Write to one node
        run: docker compose exec -T n1 gossip add sets carts alice milk
      - name: Replace all containers
        run: |
          docker compose down
          docker compose up --wait
          timeout 120 sh -c 'until docker compose exec -T n2 gossip cluster status; do sleep 2; done'
      - name: Read from another node, through its published port
        run: |
          token=$(docker compose exec -T n2 gossip token create reader read)
          curl --fail-with-body --oauth2-bearer "$token" http://127.0.0.1:8092/types/sets/buckets/carts/datatypes/alice | grep milk
      - if: failure()
        run: docker compose logs
