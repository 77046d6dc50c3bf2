name: mqlab
description: Runs the tests of mqlab.yaml, or your labs, on real brokers, and uploads the report. Needs a Linux runner.
inputs:
  brokers:
    description: The brokers to install, separated by spaces; any of rabbitmq, kafka, rocketmq and pulsar.
    default: rabbitmq
  labs:
    description: Runs no test, but every lab of this folder, on brokers in containers. The folder holds labs/, expected/ or both.
    default: ""
  arguments:
    description: Further arguments of mqlab test or mqlab run, such as --shard 1/4.
    default: ""
  require-safe:
    description: With true, the job fails for any PASSED, even if flags have chosen its omissions. For a split test, the job that merges fails.
    default: "false"
  merge:
    description: Runs no test, and merges the reports of the artifacts that match this pattern, such as mqlab-part-*.
    default: ""
  working-directory:
    description: The folder of mqlab.yaml.
    default: .
  artifact:
    description: The name of the uploaded report. Each job of a matrix needs its own name.
    default: mqlab-report
runs:
  using: composite
  steps:
    - id: mqlab
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/scripts/action.sh" key
      env:
        BROKERS: ${{ inputs.brokers }}
        LABS: ${{ inputs.labs }}
    # actions/cache alone would save nothing after a verdict of NOT SAFE.
    - id: cache
      uses: actions/cache/restore@v5
      with:
        path: ${{ steps.mqlab.outputs.folder }}
        key: ${{ steps.mqlab.outputs.key }}
    - shell: bash
      run: bash "$GITHUB_ACTION_PATH/scripts/action.sh" install
      env:
        BROKERS: ${{ inputs.brokers }}
        LABS: ${{ inputs.labs }}
    - if: steps.cache.outputs.cache-hit != 'true'
      uses: actions/cache/save@v5
      with:
        path: ${{ steps.mqlab.outputs.folder }}
        key: ${{ steps.mqlab.outputs.key }}
    - if: inputs.merge != ''
      uses: actions/download-artifact@v7
      with:
        pattern: ${{ inputs.merge }}
        path: ${{ inputs.working-directory }}/mqlab-parts
    - if: inputs.merge != ''
      shell: bash
      run: |
        mapfile -t reports < <(find mqlab-parts -maxdepth 2 -name report.json)
        mqlab merge "${reports[@]}" --require-safe="$REQUIRE_SAFE" --junit mqlab-report/junit.xml --json mqlab-report/report.json --sarif mqlab-report/mqlab.sarif
      working-directory: ${{ inputs.working-directory }}
      env:
        REQUIRE_SAFE: ${{ inputs.require-safe }}
    # The last report only orders the faults: those that failed in it come first. It never replaces a test.
    - id: earlier
      if: inputs.merge == '' && inputs.labs == ''
      uses: actions/cache/restore@v5
      with:
        path: ${{ inputs.working-directory }}/mqlab-report/runs/*/*/test.json
        key: mqlab-earlier-${{ github.job }}-${{ inputs.artifact }}-${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: mqlab-earlier-${{ github.job }}-${{ inputs.artifact }}-
    - if: inputs.merge == ''
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/scripts/action.sh" test
      working-directory: ${{ inputs.working-directory }}
      env:
        BROKERS: ${{ inputs.brokers }}
        LABS: ${{ inputs.labs }}
        ARGUMENTS: ${{ inputs.arguments }}
        REQUIRE_SAFE: ${{ inputs.require-safe }}
    - if: always() && steps.earlier.outcome == 'success'
      uses: actions/cache/save@v5
      with:
        path: ${{ inputs.working-directory }}/mqlab-report/runs/*/*/test.json
        key: ${{ steps.earlier.outputs.cache-primary-key }}
    - if: always()
      uses: actions/upload-artifact@v7
      with:
        name: ${{ inputs.artifact }}
        # The run folders hold the program's whole output, which may quote copied rows that mqlab has not read.
        path: |
          ${{ inputs.working-directory }}/mqlab-report
          !${{ inputs.working-directory }}/mqlab-report/runs
