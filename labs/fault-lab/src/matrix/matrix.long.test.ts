import { whyNoLocalCluster } from '@lic/consensus-etcd/internal';
import { expect, it } from 'vitest';
import { runLab } from '../command.test.fixture.ts';
import { cells } from './cells.ts';

const missing = whyNoLocalCluster();

for (const cell of cells) {
  const reason = cell.engine === 'etcd' ? missing : undefined;
  it.skipIf(reason !== undefined)(
    `no seat is lost or granted twice on ${cell.name}${reason === undefined ? '' : ` (${reason})`}`,
    { timeout: 240_000 },
    async () => {
      const { code, text } = await runLab('matrix', ...cell.name.split(' '));
      expect(text).toMatch(/passed.* state [0-9a-f]{8}/);
      expect(code).toBe(0);
    },
  );
}
