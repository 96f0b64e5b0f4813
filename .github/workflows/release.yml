# Publishes a tag such as v1.2.3. Image and chart go to ghcr.io, and archives and packages to a release on GitHub.
# The packages also go to nuget.org if the repository has the secret NUGET_API_KEY.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    uses: ./.github/workflows/test.yml

  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - name: Check that the tag is the version of the source
        run: |
          version=$(dotnet msbuild src/GossipCluster.Cli -getProperty:Version)
          [ "$GITHUB_REF_NAME" = "v$version" ] || { echo "::error::The tag must be v$version."; exit 1; }
      - run: dotnet tool restore
      - run: dotnet cake --target=Archives
      - run: dotnet cake --target=Publish
      - name: Package the chart, with the name of the published image
        run: |
          chart=$(dirname "$(find docker -name Chart.yaml)")
          yq --inplace ".image.repository = \"ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/gossip-cluster\"" "$chart/values.yaml"
          helm package "$chart" --destination artifacts/chart
      - uses: actions/upload-artifact@v5
        with:
          name: release
          if-no-files-found: error
          path: |
            artifacts/gossip-cluster-*
            artifacts/SHA256SUMS
            artifacts/packages
            artifacts/chart

  publish:
    needs: [test, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - uses: actions/download-artifact@v6
        with:
          name: release
          path: artifacts
      - name: Log in to the registry
        env:
          TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
      - name: Publish the image
        run: |
          docker buildx create --use
          docker buildx build --push --file docker/Dockerfile --platform linux/amd64,linux/arm64 \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
            --tag "ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/gossip-cluster:${GITHUB_REF_NAME#v}" .
      - name: Publish the chart
        run: helm push artifacts/chart/*.tgz "oci://ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/charts"
      - name: Publish the packages
        env:
          KEY: ${{ secrets.NUGET_API_KEY }}
        run: |
          [ -n "$KEY" ] || { echo "::warning::Without NUGET_API_KEY, the packages are only in the release."; exit 0; }
          dotnet nuget push 'artifacts/packages/*.nupkg' --source https://api.nuget.org/v3/index.json --api-key "$KEY" --skip-duplicate
      - name: Publish the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh release create "$GITHUB_REF_NAME" --verify-tag \
            --notes "See the [changelog]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md)." \
            artifacts/gossip-cluster-* artifacts/SHA256SUMS artifacts/packages/*.nupkg artifacts/chart/*.tgz
