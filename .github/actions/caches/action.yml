name: caches
description: Restores the compiler's output, the test tools and the previous release, and saves them if the job succeeds.

inputs:
  scope:
    description: Names the job and its Debian release. A saved cache cannot grow, so jobs do not share one.
    required: true

runs:
  using: composite
  steps:
    - name: Install ccache, which Meson uses automatically
      shell: bash
      run: |
        apt-get install --yes --no-install-recommends ccache zstd
        echo "CCACHE_DIR=$PWD/build/deps/ccache" >>"$GITHUB_ENV"
        echo "CCACHE_MAXSIZE=500M" >>"$GITHUB_ENV"
    - uses: actions/cache@v5
      with:
        path: build/deps/ccache
        key: ccache-${{ inputs.scope }}-${{ github.sha }}
        restore-keys: ccache-${{ inputs.scope }}-
    # The tests install or build whatever these two caches lack. A new key starts empty, which drops unused versions.
    - uses: actions/cache@v5
      with:
        path: build/deps/tools
        key: >-
          tools-${{ inputs.scope }}-${{ hashFiles('tests/interop/tools.py', 'tests/clients/prepare.py',
          'tools/lint/requirements.txt', '*/*/package-lock.json', '*/*/pom.xml', 'client/go/go.sum', 'tests/**/go.sum') }}
    - uses: actions/cache@v5
      with:
        path: build/deps/released
        key: released-${{ inputs.scope }}-${{ hashFiles('tests/integration/released.py') }}
