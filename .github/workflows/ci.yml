name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    name: ${{ matrix.script }}
    strategy:
      fail-fast: false
      matrix:
        script:
          - .ci/run
          - ./test.sh --long
          # A known vulnerability in any package is an error. Other builds skip the audit, because it needs nuget.org.
          - dotnet restore Holdfast.slnx -p:NuGetAudit=true -p:NuGetAuditMode=all
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      # Replies are compared with those of Debian 12's Redis 7.0.
      image: debian:bookworm
      # Some tests mount small disks, trace system calls and create network namespaces.
      options: --init --privileged
    steps:
      - name: Install what the actions need
        run: |
          apt-get update -qq
          apt-get install -y -qq bzip2 ca-certificates curl git libicu72 procps strace
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          # The linters need their baseline commit, and the upgrade tests build released ones.
          fetch-depth: 0
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: ${{ matrix.script }}
      - uses: actions/upload-artifact@v4
        if: ${{ !cancelled() && (matrix.script == '.ci/run' || matrix.script == './test.sh --long') }}
        with:
          name: test-results-${{ strategy.job-index }}
          path: .build/test-results
          include-hidden-files: true

  archives:
    name: Build the Windows and macOS archives
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - run: RUNTIMES="win-x64 osx-arm64" ./pack.sh packages -p:RunAnalyzers=false
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          path: packages

  desktop:
    name: ${{ matrix.runtime }}
    needs: archives
    strategy:
      fail-fast: false
      matrix:
        include:
          # Windows's own tar reads zip files. Its runners check out with core.autocrlf.
          - os: windows-latest
            runtime: win-x64
            holdfast: .\holdfast.cmd
            test: .\test.cmd
            unpack: tar -xf (Get-Item packages/*-win-x64.zip) -C archive --strip-components=1
          - os: macos-latest
            runtime: osx-arm64
            holdfast: /bin/bash ./holdfast
            test: /bin/bash ./test.sh
            unpack: tar -xf packages/*-osx-arm64.tar.gz -C archive --strip-components=1
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          # Some tests read the files of released commits.
          fetch-depth: 0
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - uses: actions/download-artifact@v4
        with:
          name: packages
          path: packages
      - name: Run a cluster from the checkout
        run: ${{ matrix.holdfast }} verify --for 60s
      - name: Run a cluster from the archive
        run: |
          mkdir archive
          ${{ matrix.unpack }}
          ./archive/holdfast verify --for 20s
      - name: Run a cluster from the .NET tool
        run: |
          dotnet tool install Holdfast --tool-path tool --source packages
          ./tool/holdfast verify --for 20s
      - run: ${{ matrix.test }}
