name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

env:
  # Outside the checkout, where no linter, formatter or package finds them.
  HOLDFAST_PACEMAKER_CASES: /opt/pacemaker-cases

# The tests use Debian 12 packages as peers, and create namespaces, mounts and loop devices. The jobs
# therefore run as root in a privileged Debian container. --init reaps the orphans of killed daemons.
# The cache of the test hosts is a volume, because its overlay layers cannot be created on another overlay.
jobs:
  gate:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container:
      image: node:26-bookworm
      options: --privileged --init
      volumes:
        - /dev:/dev
        - /var/cache/holdfast-test-hosts
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Trust the checkout, which belongs to the runner's user
        run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - run: .github/fetch-pacemaker-cases.sh "$HOLDFAST_PACEMAKER_CASES"
      - run: .ci/run

  nightly:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    # Each job starts without the search's records, so its time must suffice for a turn of each step in its shard.
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8]
    timeout-minutes: 360
    container:
      image: node:26-bookworm
      options: --privileged --init
      volumes:
        - /dev:/dev
        - /var/cache/holdfast-test-hosts
    steps:
      - uses: actions/checkout@v4
        with:
          # The compatibility tests build the previous release from the history.
          fetch-depth: 0
          persist-credentials: false
      - name: Trust the checkout, which belongs to the runner's user
        run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - run: .github/fetch-pacemaker-cases.sh "$HOLDFAST_PACEMAKER_CASES"
      # Without micromamba, the tests with Ansible, Kubernetes and the newest PostgreSQL would be skipped.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: npm run setup:peers -- --nightly
      - run: npm run test:nightly -- --all --minutes 60 --shard ${{ matrix.shard }}/${{ strategy.job-total }}
