import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import type { Questions } from '@lic/common/src/command-line/questions.ts';
import { configuredServers } from '@lic/common/src/config/configured-servers.ts';
import { addressServers } from '@lic/common/src/config/server-addresses.ts';
import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { parseYaml } from '@lic/common/src/files/parse-yaml.ts';
import { readText } from '@lic/common/src/files/read-file.ts';
import { readIdentity, readVendorKey } from '@lic/common/src/keys/key-files.ts';
import { readLicenseFile } from '@lic/common/src/keys/license-input.ts';
import { services } from '@lic/common/src/system/services/this-system.ts';
import { quoted } from '@lic/common/src/system/shell-words.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { checkServerIdentity, type License, parseLicense, splitLicenses, verifyLicenses } from '@lic/core';
import { parseBySchema } from '@lic/core/internal';
import { errorMessage } from '@lic/interfaces';
import { redactedPath } from '@lic/runtime/internal/files';
import { backupHeadIn } from '@lic/server/src/backup/backup-file.ts';
import { listenAddresses } from '@lic/server/src/check/address-families.ts';
import { Document, isScalar, visit } from 'yaml';
import * as z from 'zod';
import { schemaComment } from '../schemas/schema-files.ts';
import { assertRepeated } from './repeated-setup.ts';

/** The options of `lic init` that decide what is written. */
export interface DraftOptions {
  readonly config: string;
  readonly license?: string;
  readonly vendorKey?: string;
  readonly servers?: string;
  readonly identity?: string;
  readonly data?: string;
  readonly bind?: string;
  readonly web: boolean;
  readonly force?: boolean;
}

/** The server's copy of the license, beside its configuration. The server rewrites it after a reload. */
export const licenseName = 'license.lic';

const existingSchema = z.looseObject({ identity: z.string().optional(), data: z.string().optional() });

/** Builds the texts of a server's configuration and license file. Other keys of an existing configuration are kept. */
export async function draftConfig(options: DraftOptions, questions: Questions, given?: GivenLicense) {
  const path = resolve(options.config);
  const existing = await readExisting(options.config);
  // A configuration without a license is a sample, such as the one that the packages install.
  const isRepeat = 'license' in existing && options.force !== true;
  if (isRepeat && options.license === undefined)
    throw usageError(`${options.config} already configures a server. Edit it, or replace it with --force.`);
  const asWritten = (typed: string | undefined): string | undefined => {
    if (typed === undefined) return undefined;
    const relativePath = relative(dirname(path), typed);
    return relativePath.startsWith('..') ? resolve(typed) : relativePath || '.';
  };
  const identityPath = asWritten(options.identity) ?? existing.identity ?? 'identity.key';
  const identity = await identityAt(resolve(dirname(path), identityPath));
  const { licenseText, vendorKey, license } = given ?? (await askForLicense(options, questions));
  const own = checkServerIdentity(license, identity);
  const licensed = configuredServers({}, license);
  const servers = await questions.ask({
    text: `Addresses of ${licensed.map(({ name }) => name).join(', ')}`,
    option: '--servers LIST',
    given: options.servers,
    byDefault: licensed.map(({ address }) => address.replace(/^(?:tcp|tls):\/\//, '')).join(', '),
    read: (list) => addressServers(list, licensed, options.web),
  });
  const written = {
    license: licenseName,
    vendorKey: vendorKey.includes('\n') ? vendorKey.split('\n') : vendorKey,
    identity: identityPath,
    data: asWritten(options.data) ?? existing.data ?? services.standardService(path)?.data ?? 'data',
    listen: await listenAddresses(servers.find(({ name }) => name === own.name)?.addresses ?? [], options.bind),
    servers,
  };
  const licensePath = join(dirname(options.config), licenseName);
  if (isRepeat) await assertRepeated({ config: options.config, existing, wanted: written, licensePath, licenseText });
  const kept = Object.entries(existing).filter(([key]) => !(key in written));
  const yaml = yamlOf({ ...written, ...Object.fromEntries(kept) }, path);
  return { name: own.name, servers, licenseText, vendorKey, yaml, isRepeat };
}

/** The keys of a configuration, or none if there is no file. Throws `CONFIG_INVALID` for a file of another kind. */
export async function readExisting(config: string): Promise<z.infer<typeof existingSchema>> {
  if (!existsSync(config)) return {};
  const text = await readText(config, fileKinds.configuration);
  try {
    return parseBySchema(existingSchema, parseYaml(text) ?? {});
  } catch (error) {
    const why = errorMessage(error);
    throw usageError(
      `${config} exists and is not a configuration, so it was not overwritten: ${why}`,
      'CONFIG_INVALID',
    );
  }
}

function identityAt(path: string) {
  if (existsSync(path)) return readIdentity(path);
  const shownPath = redactedPath(path);
  throw usageError(
    `There is no identity key at ${shownPath}. Specify the key that the license was issued for with --identity FILE. ` +
      `If you have no license yet, run \`lic request --identity ${quoted(dirname(shownPath))}\` and send the request file to the vendor.`,
    'IDENTITY_MISSING',
  );
}

/** A verified license, with the text of its file and the vendor's public keys, one on each line. */
export interface GivenLicense {
  readonly licenseText: string;
  readonly vendorKey: string;
  readonly license: License;
}

/** Reads and verifies the license. What the options don't give is asked for. */
export async function askForLicense(
  options: Pick<DraftOptions, 'license' | 'vendorKey'>,
  questions: Questions,
): Promise<GivenLicense> {
  const licenseText = await questions.ask({
    text: 'License file',
    option: '--license FILE',
    given: options.license,
    read: async (file) => {
      const text = (await backupHeadIn(file))?.license ?? (await readLicenseFile(file));
      for (const one of splitLicenses(text)) parseLicense(one);
      return text;
    },
  });
  return questions.ask({
    text: "The vendor's public key, or its file",
    option: '--vendor-key KEY',
    given: options.vendorKey,
    byDefault: process.env['LIC_VENDOR_KEY'],
    read: async (keyOrPath) => {
      const vendorKey = await readVendorKey(keyOrPath);
      return { licenseText, vendorKey, license: (await verifyLicenses(licenseText, vendorKey)).license };
    },
  });
}

/** The text of the configuration at `path`. */
export function yamlOf(config: object, path: string): string {
  const document = new Document(config);
  document.commentBefore = ' After a change, check this file with: lic serve --check -c FILE';
  visit(document, {
    Seq(_, list) {
      list.flow = list.items.every(isScalar);
    },
  });
  return schemaComment('config', path) + document.toString({ lineWidth: 0, flowCollectionPadding: false });
}
