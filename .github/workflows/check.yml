# Runs a test command in a container that has what the tests need. The other workflows call it.
name: Check

on:
  workflow_call:
    inputs:
      name:
        type: string
        required: true
      command:
        type: string
        required: true
      seed:
        type: string
      minutes:
        type: number
        required: true

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.minutes }}
    # The tests install Debian's clients, and create namespaces and mounts as root.
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the test of a rolling upgrade builds the previous release
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - uses: actions/cache@v4
        with:
          path: |
            /root/.m2
            ~/.cache/millrace/releases
          key: build-${{ hashFiles('**/pom.xml', 'tests/check/scripts/*-release') }}
          restore-keys: build-
      - run: ${{ inputs.command }}
        env:
          CHECK_STRICT: 1
          SEED: ${{ inputs.seed }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ inputs.name }}
          path: |
            target/check
            tests/compatibility/target/brokers/*/broker.log
