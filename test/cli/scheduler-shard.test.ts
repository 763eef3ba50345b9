import assert from 'node:assert/strict';
import { chooseShard } from '#src/cli/scheduler-shard';

const slurm = (id: number, count: number, min = 0, step = 1, max = min + (count - 1) * step) => ({
  SLURM_ARRAY_TASK_ID: `${id}`,
  SLURM_ARRAY_TASK_COUNT: `${count}`,
  SLURM_ARRAY_TASK_MIN: `${min}`,
  SLURM_ARRAY_TASK_STEP: `${step}`,
  SLURM_ARRAY_TASK_MAX: `${max}`,
});

const chosen = (env: Record<string, string>, given?: string): string => {
  const { shard } = chooseShard(given, env);
  return `${shard.index}/${shard.of}`;
};

describe("the shard from a scheduler's environment", () => {
  for (const [name, env, expected] of [
    ['Slurm from 0', slurm(3, 4), '4/4'],
    ['Slurm from 1', slurm(1, 4, 1), '1/4'],
    ['Slurm in steps', slurm(5, 4, 1, 2), '3/4'],
    [
      'GitLab, from 1',
      { GITLAB_CI: 'true', CI_NODE_INDEX: '1', CI_NODE_TOTAL: '3', CI_JOB_NAME: 'hunt 1/3' },
      '1/3',
    ],
    ['CircleCI, from 0', { CIRCLE_NODE_INDEX: '0', CIRCLE_NODE_TOTAL: '3' }, '1/3'],
    [
      'Buildkite, from 0',
      { BUILDKITE_PARALLEL_JOB: '2', BUILDKITE_PARALLEL_JOB_COUNT: '3' },
      '3/3',
    ],
    ['Azure, from 1', { SYSTEM_JOBPOSITIONINPHASE: '3', SYSTEM_TOTALJOBSINPHASE: '3' }, '3/3'],
    ['Semaphore, from 1', { SEMAPHORE_JOB_INDEX: '2', SEMAPHORE_JOB_COUNT: '2' }, '2/2'],
  ] as const) {
    it(name, () => {
      assert.equal(chosen(env), expected);
      assert.match(chooseShard(undefined, env).line ?? '', new RegExp(`^shard ${expected}: `));
      assert.deepEqual(chooseShard(undefined, env).words, ['--shard', expected]);
    });
  }

  it('is silently overridden by --shard', () => {
    assert.deepEqual(chooseShard('2/8', slurm(3, 4)), { shard: { index: 2, of: 8 }, words: [] });
  });

  it('needs an explicit total if the scheduler has none', () => {
    const env = { JOB_COMPLETION_INDEX: '3' };
    assert.equal(chosen(env), '1/1');
    assert.match(
      chooseShard(undefined, env).line ?? '',
      /Kubernetes does not specify the number of shards/,
    );
    assert.equal(chosen(env, 'auto/8'), '4/8');
    assert.throws(() => chosen(env, 'auto/3'), /not in a row/);
    assert.throws(() => chosen({}, 'auto/8'), /no scheduler provides a shard number/);
    assert.throws(() => chosen({}, 'auto'), /no scheduler provides a shard number/);
    assert.throws(() => chosen({}, 'any'), /allowed are 1\/n to n\/n/);
  });

  it('is ignored for non-contiguous indices, conflicting schedulers or a single job', () => {
    // As Slurm does it for --array=1,3,5,7.
    for (const id of [1, 3, 5, 7]) {
      const env = slurm(id, 4, 1, 1, 7);
      assert.match(chooseShard(undefined, env).line ?? '', /not in a row/);
    }
    const two = { ...slurm(1, 4), CIRCLE_NODE_INDEX: '0', CIRCLE_NODE_TOTAL: '3' };
    assert.match(chooseShard(undefined, two).line ?? '', /CIRCLE_NODE_INDEX=0 is there too/);
    const alone = { CIRCLE_NODE_INDEX: '0', CIRCLE_NODE_TOTAL: '1', CI_NODE_INDEX: '1' };
    assert.deepEqual(chooseShard(undefined, alone), { shard: { index: 1, of: 1 }, words: [] });
  });

  it('needs --shard auto if the parallel jobs may be unrelated', () => {
    for (const env of [
      { BITBUCKET_PARALLEL_STEP: '2', BITBUCKET_PARALLEL_STEP_COUNT: '4' },
      { GITLAB_CI: 'true', CI_NODE_INDEX: '3', CI_NODE_TOTAL: '4', CI_JOB_NAME: 'hunt: [raft]' },
      {
        SYSTEM_JOBPOSITIONINPHASE: '3',
        SYSTEM_TOTALJOBSINPHASE: '4',
        SYSTEM_PARALLELEXECUTIONTYPE: 'MultiConfiguration',
      },
    ]) {
      assert.equal(chosen(env), '1/1');
      assert.match(chooseShard(undefined, env).line ?? '', /^not a shard.*--shard auto/s);
      assert.equal(chosen(env, 'auto'), '3/4');
      assert.deepEqual(chooseShard('auto', env).words, ['--shard', '3/4']);
    }
  });
});
