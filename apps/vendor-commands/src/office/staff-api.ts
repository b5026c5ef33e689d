import { checkedVendorUrl, postToVendor } from '@lic/client/internal';
import { printError } from '@lic/common/src/output/print.ts';
import { officeTooOld } from '@lic/common/src/remote/office-release.ts';
import { resolveProxy } from '@lic/common/src/remote/server-list.ts';
import { userName } from '@lic/common/src/system/own-user.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import type { LicenseSigner } from '@lic/core';
import { pastedSecret } from '@lic/core/internal';
import { isLicError, LicError } from '@lic/interfaces';
import { OfficeDirectory } from '@lic/vendor';
import {
  type CallContext,
  type CallInput,
  type CallName,
  type CallResult,
  lacksSecret,
  pathOfCall,
  runCall,
  shownSecretPath,
} from '@lic/vendor/internal';
import { openOffice, type SecretOptions } from './open-office.ts';

/** A call may wait a minute for the office's lock. The list of 50 000 customers has about 20 MB. */
const remoteLimits = { requestMsMax: 300_000, answerBytesMax: 256 * 1024 * 1024 };

/** Where a command makes the staff's calls: in its own process, or at the office's service. */
export interface StaffApi extends AsyncDisposable {
  /** Whether the service runs the calls, and signs. */
  readonly isRemote: boolean;
  /** Whether the office's files are on this machine. */
  readonly hasFiles: boolean;
  /** Makes a call. Only a call in this process needs a `signer`. */
  call<Name extends CallName>(name: Name, input: CallInput<Name>, signer?: LicenseSigner): Promise<CallResult<Name>>;
}

interface StaffApiOptions extends SecretOptions {
  /** The vendor's key, and the command that signs for it. */
  readonly key?: string | undefined;
  readonly signer?: string | undefined;
}

const isServiceUrl = (place: string): boolean => /^\s*https?:\/\//i.test(place);

/** Refuses the URL of a service, for a command that needs the office itself. */
export function assertNotService(place: string, command: string): void {
  if (isServiceUrl(place))
    throw usageError(`lic office ${command} requires the office's directory or database, not the URL of its service.`);
}

/** Opens the staff API for a command. The caller disposes of it. */
export async function openStaffApi(options: StaffApiOptions): Promise<StaffApi> {
  return isServiceUrl(options.office) ? remoteApi(options) : await localApi(options);
}

/** An office that this process has opened itself, and the user who works in it. */
interface LocalOffice extends AsyncDisposable, Pick<CallContext, 'office' | 'clerk'> {}

/** Whoever can open the office itself is an admin. Disposing of it reports a secret that was created meanwhile. */
export async function openLocalOffice(options: SecretOptions): Promise<LocalOffice> {
  const clerk = { name: process.env['SUDO_USER'] || userName(), role: 'admin' } as const;
  const office = await openOffice(options);
  const { store, secretPath } = office;
  const lackedSecret = secretPath !== undefined && lacksSecret(secretPath);
  return {
    office,
    clerk,
    [Symbol.asyncDispose]() {
      if (lackedSecret && !lacksSecret(secretPath)) {
        const why = secretPath === store.secretPath ? 'Git ignores this file' : 'The office has no copy of it';
        const path = shownSecretPath(secretPath);
        printError(`Note: Created ${path}, from which all license keys are derived. ${why}, so back it up now.`);
      }
      return store.close();
    },
  };
}

async function localApi(options: SecretOptions): Promise<StaffApi> {
  const local = await openLocalOffice(options);
  const { office, clerk } = local;
  return {
    isRemote: false,
    hasFiles: office.store instanceof OfficeDirectory,
    call(name, input, signer) {
      const order: CallContext['order'] = (one, rest) => office.issue(one, { ...rest, ...(signer && { signer }) });
      return runCall(name, input, { office, clerk, order, signer });
    },
    [Symbol.asyncDispose]: () => local[Symbol.asyncDispose](),
  };
}

function remoteApi({ office, key, signer }: StaffApiOptions): StaffApi {
  const url = checkedVendorUrl(office.trim());
  if ((key ?? signer) !== undefined)
    throw usageError(
      'Omit -k and --signer when the office is a URL: the office service signs licenses with its own keys.',
    );
  const token = pastedSecret(process.env['LIC_OFFICE_TOKEN'] ?? '');
  if (!/^[!-~]+$/.test(token))
    throw usageError(
      "Set LIC_OFFICE_TOKEN to your token for the office's service. Tokens are created with `lic office staff add`.",
    );
  const proxy = resolveProxy({});
  return {
    isRemote: true,
    hasFiles: false,
    async call<Name extends CallName>(name: Name, body: CallInput<Name>) {
      const request = { url, path: pathOfCall(name), body, token, proxy, codes: 'all', limits: remoteLimits } as const;
      const result = await postToVendor(request)
        .then((text): unknown => JSON.parse(text))
        .catch((cause: unknown) => {
          if (!(cause instanceof SyntaxError || isLicError(cause, 'NOT_FOUND'))) throw cause;
          const message = `${url} does not support the API call ${name}. Is it the address given to lic office serve --staff-listen?`;
          throw new LicError('NOT_FOUND', message, { cause });
        });
      // Every order is planned first, so none is recorded without its products being shown.
      if (name === 'plan' && !Object.hasOwn((result as CallResult<'plan'>).plan, 'products')) throw officeTooOld(url);
      return result as CallResult<Name>;
    },
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
}
