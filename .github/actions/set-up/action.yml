name: Set up
description: Node, and Go for the etcd that the tests compare with.

inputs:
  node:
    description: The version of Node.
    required: true
  cache:
    description: Jobs with the same name here share their downloads and builds.
    required: true

runs:
  using: composite
  steps:
    - uses: actions/setup-node@v6
      with:
        node-version: ${{ inputs.node }}
    - uses: actions/setup-go@v6
      with:
        go-version-file: tools/testbed/etcd/go.mod
        cache: false
    - uses: actions/cache@v4
      with:
        path: ~/.cache/understudy-compat
        key: ${{ runner.os }}-${{ inputs.cache }}-${{ hashFiles('tools/testbed/etcd/go.sum', 'tools/compat/**/go.sum') }}
    - name: Allow the namespaces that tests make
      run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      shell: bash
    - name: Let tests that run as root clone the checkout
      run: sudo git config --system --add safe.directory '*'
      shell: bash
