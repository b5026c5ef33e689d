import { seededRandom } from '@lic/runtime/internal/virtual';
import { commitAll, git, hasGit } from '@lic/support/git';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { SampleOffice } from '../testing/sample-office.ts';
import { OfficeDirectory } from './office-directory.ts';

const folder = 'shop/waiting';
const stepCount = 50;

/** What a store must have: the statements of each customer in their order, and the contents of each document. */
interface Model {
  readonly statements: Record<string, string[]>;
  readonly documents: Record<string, string>;
}

async function contentsOf(store: OfficeDirectory): Promise<Model> {
  const contents: Model = { statements: {}, documents: {} };
  for (const { customer, statements } of (await store.journal()).customers.values())
    contents.statements[customer] = await Promise.all(statements.map(({ file }) => store.readFile(file)));
  for (const name of await store.list(folder)) contents.documents[name] = String(await store.read(`${folder}/${name}`));
  return contents;
}

async function fileStatement(store: OfficeDirectory, model: Model, customer: string, text: string): Promise<void> {
  const file = `statements/${customer}/${text}.json`;
  const entry = { type: 'statement', at: store.now(), customer, file, recoveries: 0 } as const;
  await store.change(async () => ({ entries: [entry], files: { [file]: text }, result: undefined }));
  model.statements[customer] = [...(model.statements[customer] ?? []), text];
}

it.skipIf(!hasGit).for([1, 2])(
  'no sequence of git commands changes what an office has recorded (seed %i, needs git)',
  { timeout: 120_000 },
  async (seed) => {
    await using sample = await SampleOffice.make();
    await using outside = await TemporaryDirectory.make();
    const [path, other] = [sample.directory.path, outside.at('other')];
    const random = seededRandom(seed);
    const model: Model = { statements: {}, documents: {} };
    let store = new OfficeDirectory(path);
    await git(path, 'init', '--initial-branch', 'main');
    await commitAll(path);
    await git(path, 'tag', 'start');
    await git(path, 'clone', '.', other);

    const record = async (step: number): Promise<void> => {
      await fileStatement(store, model, random.pick(['ann', 'ben', 'cy']), `s${step}`);
      expect((await store.reversions()).files).toEqual([]);
    };
    const actions: Record<string, (step: number) => Promise<unknown>> = {
      record,
      async write(step) {
        const name = random.pick(['a', 'b', 'c']);
        await store.write(`${folder}/${name}`, `d${step}\n`);
        model.documents[name] = `d${step}\n`;
      },
      async remove() {
        const name = random.pick(['a', 'b', 'c']);
        await store.write(`${folder}/${name}`, undefined);
        delete model.documents[name];
      },
      async restart() {
        store = new OfficeDirectory(path);
      },
      commit: () => git(path, 'add', '--all').then(() => git(path, 'commit', '--allow-empty', '--message', 'change')),
      stash: () => git(path, 'stash', '-u'),
      // A stash that is older than a change may conflict, and is then abandoned.
      pop: () => git(path, 'stash', 'pop').catch(() => git(path, 'reset', '--hard')),
      checkout: () => git(path, 'checkout', '.'),
      clean: () => git(path, 'clean', '-fd'),
      reset: () => git(path, 'reset', '--hard', random.pick(['HEAD', 'start'])),
      async pull(step) {
        await fileStatement(new OfficeDirectory(other), model, `remote${step}`, `r${step}`);
        await commitAll(other);
        await git(path, 'stash', '-u');
        await git(path, 'pull', '--no-rebase', '--no-edit', other);
        expect(await contentsOf(store)).toEqual(model);
        await (step % 2 === 0 ? record(step) : store.exclusively(async () => {}, `remote${step}`));
      },
    };
    const names = [...Object.keys(actions), 'record', 'write', 'write'];
    const history: string[] = [];
    for (let step = 0; step < stepCount; step++) {
      const name = random.pick(names);
      history.push(name);
      await actions[name]?.(step);
      expect(await contentsOf(store), history.join()).toEqual(model);
    }

    await git(path, 'reset', '--hard', 'start');
    await record(stepCount);
    await commitAll(path);
    await git(path, 'clone', '.', outside.at('clone'));
    expect(await contentsOf(new OfficeDirectory(outside.at('clone')))).toEqual(model);
  },
);
