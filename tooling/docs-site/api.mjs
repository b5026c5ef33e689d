// The API reference: TypeDoc turns the TSDoc of the entry points into Markdown pages.
import { join } from 'node:path';
import { Application, CommentTag, Converter, TypeScript } from 'typedoc';
import { referenceModules } from '../api/reference-modules.mjs';
import { write, writeJson } from '../release/files.mjs';
import { root, StepError } from '../workspace/process.mjs';

/** The page of each import path, relative to the output directory. */
export const modulePages = Object.keys(referenceModules).map((name) => ({ name, page: `${name}/README.md` }));

const firstGroup = 'Start here';

/** @type {import('typedoc').TypeDocOptions & import('typedoc-plugin-markdown').PluginOptions} */
const options = {
  name: 'API',
  plugin: ['typedoc-plugin-markdown', 'typedoc-plugin-zod'],
  logLevel: 'Warn',
  readme: 'none',
  // `npm run check` checks the types.
  skipErrorChecking: true,
  disableSources: true,
  excludeExternals: true,
  excludeInternal: true,
  validation: { notDocumented: true, invalidLink: true, notExported: false },
  requiredToBeDocumented: ['Variable', 'Function', 'Class', 'Interface', 'TypeAlias', 'Method'],
  packagesRequiringDocumentation: Object.keys(referenceModules).map((name) => name.split('/', 2).join('/')),
  sort: ['source-order'],
  sortEntryPoints: false,
  groupOrder: [firstGroup, 'Functions', 'Classes', 'Constructors', 'Properties', '*', 'References'],
  hidePageHeader: true,
  hideBreadcrumbs: true,
  indexFormat: 'table',
  parametersFormat: 'table',
  expandParameters: true,
  pageTitleTemplates: { member: '{name}' },
};

/** Moves the main exports into the first group. @param {import('typedoc').Context} context */
const regroup = ({ project }) => {
  for (const { name, children = [] } of project.children ?? [])
    for (const child of children) {
      if (!referenceModules[name]?.includes(child.name)) continue;
      const tag = new CommentTag('@group', [{ kind: 'text', text: firstGroup }]);
      (child.comment ?? child.signatures?.[0]?.comment)?.blockTags.push(tag);
    }
};

/**
 * Writes a page for each import path and each export. Throws if an export or a method has no comment.
 *
 * @param {string} out
 * @param {string} scratch A directory in the repository, so that its files can import the packages.
 */
export const writeApi = async (out, scratch) => {
  const files = Object.keys(referenceModules).map((name) => {
    const file = join(scratch, `${name}.ts`);
    write(file, `/** @module ${name} */\nexport * from '${name}';\n`);
    return file.replaceAll('\\', '/');
  });
  const tsconfig = join(scratch, 'tsconfig.json');
  writeJson(tsconfig, { extends: join(root, 'tooling/typescript/tsconfig.base.json'), files });
  // An export gets its page in the first module that has it. That must be `@lic/client`, which `/node` only repeats.
  const entryPoints = files.toSorted((a, b) => Number(b.endsWith('/client.ts')) - Number(a.endsWith('/client.ts')));
  const app = await Application.bootstrapWithPlugins({ ...options, entryPoints, tsconfig, out });
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, regroup);
  // Show the types in a signature as the source names them. The compiler would spell out those that come from a schema.
  app.converter.on(Converter.EVENT_CREATE_SIGNATURE, (context, signature, node) => {
    const written = [node, ...(node?.parameters ?? [])].map((one) => (one && 'type' in one ? one.type : undefined));
    for (const [index, typed] of [signature, ...(signature.parameters ?? [])].entries()) {
      const type = written[index];
      if (type !== undefined && TypeScript.isTypeReferenceNode(type))
        typed.type = app.converter.convertType(context.withScope(signature), type);
    }
  });
  const project = await app.convert();
  if (project === undefined) throw new StepError('TypeDoc could not read the sources.');
  const names = Object.keys(referenceModules);
  for (const { children } of project.groups ?? [])
    children.sort((a, b) => names.indexOf(a.name) - names.indexOf(b.name));
  for (const { name, groups = [] } of project.children ?? []) {
    const order = referenceModules[name] ?? [];
    for (const { children } of groups)
      children.sort((a, b) => order.indexOf(a.name) - order.indexOf(b.name) || a.name.localeCompare(b.name, 'en'));
  }
  app.validate(project);
  await app.generateOutputs(project);
  if (app.logger.hasErrors() || app.logger.hasWarnings()) throw new StepError('Correct the TSDoc that is named above.');
};
