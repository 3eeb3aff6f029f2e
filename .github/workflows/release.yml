# Publishes binaries, wheels, the JUnit extension and a container image for each tag that starts with `v`, once
# every step of the gate has passed.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

env:
  # The same as in the Dockerfile.
  RUSTUP_TOOLCHAIN: "1.93"
  # Every build runs these seeds, and nothing is released unless all agree on the build name and the fingerprint.
  SEEDS: 0..16

defaults:
  run:
    shell: bash

jobs:
  version:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - name: Check that the tag is the version in Cargo.toml
        run: |
          version=$(python3 -c 'import sys, tomllib; print(tomllib.load(sys.stdin.buffer)["workspace"]["package"]["version"])' < Cargo.toml)
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error file=Cargo.toml::The tag is $GITHUB_REF_NAME, but version $version needs the tag v$version."
            exit 1
          fi

  gate:
    needs: version
    uses: ./.github/workflows/gate.yml
    with: {all: true, strict: true}

  binaries:
    needs: version
    timeout-minutes: 90
    strategy:
      matrix:
        include:
          - {runner: ubuntu-24.04, target: x86_64-unknown-linux-musl}
          - {runner: ubuntu-24.04-arm, target: aarch64-unknown-linux-musl}
          - {runner: macos-15-intel, target: x86_64-apple-darwin}
          - {runner: macos-15, target: aarch64-apple-darwin}
    runs-on: ${{ matrix.runner }}
    env:
      TARGET: ${{ matrix.target }}
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - name: Install a C compiler for static binaries
        if: runner.os == 'Linux'
        run: |
          sudo apt-get update
          sudo apt-get install --yes musl-tools
          echo "CC_${TARGET//-/_}=musl-gcc" >> "$GITHUB_ENV"
      - name: Build
        run: |
          rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --target "$TARGET"
          cargo build --profile dist --locked -p sim --target "$TARGET"
          mkdir dist
          cp LICENSE-APACHE LICENSE-MIT "target/$TARGET/dist/"{sim,faultline} dist
          tar -czf "faultline-$TARGET.tar.gz" -C dist sim faultline LICENSE-APACHE LICENSE-MIT
      - name: Run the campaign
        run: dist/sim fuzz --seeds "$SEEDS" --json "$TARGET.json"
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.target }}
          path: |
            faultline-${{ matrix.target }}.tar.gz
            ${{ matrix.target }}.json

  wheels:
    needs: version
    timeout-minutes: 90
    strategy:
      matrix:
        include:
          # Zig links against glibc 2.17, so that the wheel runs on older distributions too.
          - {runner: ubuntu-24.04, name: linux-x86_64, flags: --zig --compatibility manylinux2014}
          - {runner: ubuntu-24.04-arm, name: linux-aarch64, flags: --zig --compatibility manylinux2014}
          - {runner: macos-15-intel, name: macos-x86_64, flags: ""}
          - {runner: macos-15, name: macos-aarch64, flags: ""}
    runs-on: ${{ matrix.runner }}
    env:
      NAME: ${{ matrix.name }}
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/setup-python@v7
        with: {python-version: "3.12"}
      - name: Build
        run: |
          rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
          pip install -r .ci/wheel-requirements.txt
          maturin build --profile dist --out . ${{ matrix.flags }}
      - name: Run the campaign
        run: |
          pip install ./*.whl
          faultline fuzz --seeds "$SEEDS" --json "wheel-$NAME.json"
      - uses: actions/upload-artifact@v7
        with:
          name: wheel-${{ matrix.name }}
          path: |
            *.whl
            wheel-${{ matrix.name }}.json

  junit:
    needs: version
    timeout-minutes: 15
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - run: mvn -B -f sim/fixtures/junit package
      - uses: actions/upload-artifact@v7
        with: {name: junit, path: sim/fixtures/junit/target/*.jar}

  images:
    needs: version
    timeout-minutes: 90
    strategy:
      matrix:
        include:
          - {runner: ubuntu-24.04, arch: amd64}
          - {runner: ubuntu-24.04-arm, arch: arm64}
    runs-on: ${{ matrix.runner }}
    env:
      ARCH: ${{ matrix.arch }}
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - name: Build
        run: |
          docker build --tag "faultline:$ARCH" .
          docker save --output "image-$ARCH.tar" "faultline:$ARCH"
      - name: Run the campaign with a pod's restrictions
        run: |
          mkdir --mode=777 out
          docker run --rm --read-only --cap-drop=ALL --network=none --volume "$PWD/out:/out" "faultline:$ARCH" \
            fuzz --seeds "$SEEDS" --json /out/summary.json
          cp out/summary.json "image-$ARCH.json"
      - uses: actions/upload-artifact@v7
        with:
          name: image-${{ matrix.arch }}
          path: image-${{ matrix.arch }}.*

  publish:
    needs: [gate, binaries, wheels, junit, images]
    timeout-minutes: 20
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v8
        with: {merge-multiple: true}
      - name: Check that all builds agree
        run: |
          jq --raw-output '"\(input_filename): \(.build), \(.fingerprint)"' ./*.json
          jq --exit-status --slurp 'map([.build, .fingerprint]) | unique | length == 1' ./*.json
      - name: Push the image
        run: |
          image="ghcr.io/${GITHUB_REPOSITORY,,}:$GITHUB_REF_NAME"
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          for arch in amd64 arm64; do
            docker load --input "image-$arch.tar"
            docker tag "faultline:$arch" "$image-$arch"
            docker push "$image-$arch"
          done
          docker buildx imagetools create --tag "$image" "$image-amd64" "$image-arm64"
          echo "IMAGE=$image" >> "$GITHUB_ENV"
      - name: Create the release
        run: |
          sha256sum faultline-*.tar.gz ./*.whl ./*.jar > SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --notes "Container image: $IMAGE" \
            faultline-*.tar.gz ./*.whl ./*.jar SHA256SUMS
