name: Release

# Builds the release directory and the manual's site for a tag, and keeps them as artifacts. It publishes nothing.
# docs/internals/releasing.md describes the secrets.
on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  packages:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    container: node:26-bookworm
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Trust the checkout, which belongs to the runner's user
        run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - run: apt-get update -q && apt-get install -qy --no-install-recommends apt-utils gnupg rpm
      - run: npm run build
      - name: Build and sign the release
        env:
          KEY: ${{ secrets.RELEASE_SIGNING_KEY }}
          PASSPHRASE: ${{ secrets.RELEASE_SIGNING_PASSPHRASE }}
        # The build tools do not inherit the secrets.
        run: |
          secrets=$(mktemp -d)
          trap 'rm -r "$secrets"' EXIT
          printf '%s\n' "${KEY:?set the secret RELEASE_SIGNING_KEY}" >"$secrets/key"
          printf '%s\n' "$PASSPHRASE" >"$secrets/passphrase"
          unset KEY PASSPHRASE
          npm run release -- --tag "$GITHUB_REF_NAME" --key "$secrets/key" --passphrase-file "$secrets/passphrase"
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: dist/release
          if-no-files-found: error

  # The site's generator runs in its own job, which has no secrets.
  site:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    container: node:26-bookworm
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Trust the checkout, which belongs to the runner's user
        run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - run: npm run site -- --out dist/site
      - uses: actions/upload-artifact@v4
        with:
          name: site
          path: dist/site
          if-no-files-found: error
