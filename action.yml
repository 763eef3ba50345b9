name: Dissent
description: Replay the repros of a replicated system, and hunt for new failures under injected faults.
inputs:
  adapter:
    description: The adapter to hunt.
    default: dissent.yaml
  repros:
    description: A folder of repros to replay first.
  known:
    description: A file of known failures.
  replay-seconds:
    description: The time budget of the replay.
    default: '60'
  hunt-seconds:
    description: The time budget of the hunt, including shrinking; 0 skips it.
    default: '600'
  world:
    description: Where to hunt, sim or real.
    default: sim
  first-seed:
    description: The first seed of the hunt. By default, each run of the workflow has new seeds.
  replay-args:
    description: More arguments of dissent replay, one per line.
  hunt-args:
    description: More arguments of dissent hunt, one per line.
  name:
    description: Names the artifact. Each use in a workflow needs its own.
    default: dissent
  archive:
    description: The path of an archive to use instead of downloading the release.
outputs:
  exit-code:
    description: The more severe exit code of the replay and the hunt.
    value: ${{ steps.test.outputs.exit-code }}
runs:
  using: composite
  # Inputs reach the scripts only as variables, so that the shell never evaluates them.
  steps:
    - name: Install Dissent
      shell: bash
      env:
        DISSENT_ARCHIVE: ${{ inputs.archive }}
        DISSENT_REPOSITORY: ${{ github.action_repository }}
      run: bash "$GITHUB_ACTION_PATH/tools/action/install.sh"
    - name: Replay and hunt
      id: test
      shell: bash
      env:
        DISSENT_ADAPTER: ${{ inputs.adapter }}
        DISSENT_REPROS: ${{ inputs.repros }}
        DISSENT_KNOWN: ${{ inputs.known }}
        DISSENT_REPLAY_SECONDS: ${{ inputs.replay-seconds }}
        DISSENT_HUNT_SECONDS: ${{ inputs.hunt-seconds }}
        DISSENT_WORLD: ${{ inputs.world }}
        DISSENT_FIRST_SEED: ${{ inputs.first-seed }}
        DISSENT_REPLAY_ARGS: ${{ inputs.replay-args }}
        DISSENT_HUNT_ARGS: ${{ inputs.hunt-args }}
        DISSENT_OUT: ${{ inputs.name }}-results
      run: dissent-ci
    - name: Publish the reports
      if: always() && steps.test.outcome != 'skipped'
      uses: actions/upload-artifact@v7
      with:
        name: ${{ inputs.name }}-results
        overwrite: true
        # `latest` links to a folder beside it, and nodes may use file names that artifacts forbid.
        path: |
          ${{ inputs.name }}-results
          !${{ inputs.name }}-results/**/latest
          !${{ inputs.name }}-results/**/nodes/*/data
