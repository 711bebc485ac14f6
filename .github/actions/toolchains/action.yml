name: toolchains
description: Puts micromamba and the toolchains of tools/packages/toolchains.sh on PATH.

runs:
  using: composite
  steps:
    - uses: actions/setup-go@v7
      with:
        go-version: "1.27"
        cache: false
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
    # Only these programs go on PATH, so that Debian's compiler and libraries stay in use.
    - shell: bash
      run: |
        micromamba create --yes --prefix /opt/toolchains --override-channels --channel conda-forge \
          curl nodejs=26 openjdk=25 python=3.15
        /opt/toolchains/bin/curl --fail --silent --show-error \
          https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven/3.10.3/apache-maven-3.10.3-bin.tar.gz |
          tar --extract --gzip --directory /opt
        ln -s /opt/toolchains/bin/{java,javac,node,npm,npx,python3.15} /opt/apache-maven-*/bin/mvn /usr/local/bin
