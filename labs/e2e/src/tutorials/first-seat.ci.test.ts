import { mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { excerptPattern } from '@lic/support/console-blocks';
import { inRepository } from '@lic/support/repository';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';
import { GuideStage } from '../guide-stage.ts';

/** The directory in which the reader works. */
const reader = 'acme';

const shown = (stage: GuideStage, name: string): RegExp => excerptPattern(stage.block(`${name}-output`));

/** Links the built packages in place of the installation, which tutorials.ci.test.ts runs from the other tutorial. */
async function install(stage: GuideStage): Promise<void> {
  expect(await readFile(inRepository('docs/sell/getting-started.md'), 'utf8')).toContain(stage.block('install'));
  await mkdir(stage.folder.at(reader, 'node_modules'));
  await symlink(inRepository('node_modules/@lic'), stage.folder.at(reader, 'node_modules/@lic'));
  Object.assign(stage.env, { HOME: stage.folder.at('home'), XDG_CONFIG_HOME: stage.folder.at('home') });
  const exported = await stage.sh(reader, `${stage.block('profile')}node -p 'JSON.stringify(process.env)'`);
  Object.assign(stage.env, JSON.parse(exported));
}

/** Starts each command of a block, which the reader's shell runs in the background. */
function startServers(stage: GuideStage, name: string): void {
  for (const line of stage.block(name).trim().split('\n')) stage.start(line, reader, line.replace(/ &$/, ''));
}

/** Starts the product in the second terminal. The result waits until it has printed the next excerpt of the page. */
async function startProduct(stage: GuideStage): Promise<(name: string) => Promise<void>> {
  const log = stage.folder.at('terminal.log');
  await writeFile(stage.folder.at(reader, 'product.mjs'), stage.block('product.mjs'));
  stage.start('product', reader, `${stage.block('product').trim()} >'${log}' 2>&1`);
  let seenLength = 0;
  return async (name) => {
    seenLength = await until(`the product's output "${name}"`, async () => {
      const text = await readFile(log, 'utf8');
      expect(text.slice(seenLength)).toMatch(shown(stage, name));
      return text.length;
    });
  };
}

async function killLeader(stage: GuideStage): Promise<void> {
  const leaderRow = /^ *\d .* in-control\D+\d+ +(\d+)/m;
  const pid = await until('a leader', async () => leaderRow.exec(await stage.run(reader, 'status'))?.[1]);
  await stage.sh(reader, stage.block('kill').replace('PID', pid));
}

async function expectDenial(stage: GuideStage): Promise<void> {
  const printed = await stage.sh(reader, `exec 2>&1\n! ${stage.block('product')}`);
  expect(printed).toMatch(shown(stage, 'denied'));
}

it('docs/embed/first-seat.md works as printed', { timeout: 300_000 }, async () => {
  await using stage = await GuideStage.open('embed/first-seat.md', [reader, 'home']);
  await install(stage);
  expect(await stage.run(reader, 'sign')).toMatch(shown(stage, 'sign'));

  await stage.run(reader, 'init');
  startServers(stage, 'serve');
  await until('the triad is in sync', async () => {
    expect(await stage.run(reader, 'status')).toMatch(shown(stage, 'status'));
    return true;
  });

  const productPrints = await startProduct(stage);
  await productPrints('product');
  await expectDenial(stage);

  await killLeader(stage);
  await productPrints('failover');
  await expectDenial(stage);
  await until('the triad is degraded', async () => (await stage.run(reader, 'status')).startsWith('Degraded'));

  await killLeader(stage);
  await productPrints('lost');
  startServers(stage, 'restart');
  await productPrints('back');

  await stage.stop('product', 'SIGINT');
  await productPrints('ended');
  expect(stage.unused).toEqual(new Set());
});
