name: Release tests

on:
  schedule:
    - cron: '23 2 * * *'
  workflow_dispatch:
    inputs:
      seed:
        description: The seed of a run to repeat. Empty for a new one.

permissions:
  contents: read

jobs:
  release:
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3]
    uses: ./.github/workflows/check.yml
    with:
      name: part-${{ matrix.part }}
      command: ./check --release --part ${{ matrix.part }}/3 ${SEED:+--seed "$SEED"}
      seed: ${{ inputs.seed }}
      minutes: 75
