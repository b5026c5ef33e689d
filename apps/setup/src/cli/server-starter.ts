import { dirname } from 'node:path';
import { readServerConfig } from '@lic/common/src/config/server-config.ts';
import { plain, print, printError } from '@lic/common/src/output/print.ts';
import { describeFailure } from '@lic/common/src/remote/requests.ts';
import { asOwner, becomeOwnerOf } from '@lic/common/src/system/as-owner.ts';
import { errorMessage, LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { declareFirstStart, takeFirstStart } from '@lic/server/src/daemon/first-start.ts';
import { startService } from '@lic/server/src/site/start-command.ts';

/** Starts the server that `lic setup` has configured: as a service, or else in this process. */
export class ServerStarter {
  readonly isService: boolean;
  #isServing = false;
  /** Settles when the server in this process ends. */
  readonly #ended: Promise<number>;
  #follow: (server: Promise<number>) => void = () => {};

  constructor(isService: boolean) {
    this.isService = isService;
    this.#ended = new Promise((resolve) => {
      this.#follow = resolve;
    });
  }

  /** Whether this process is the server. */
  get isServing(): boolean {
    return this.#isServing;
  }

  /** Resolves once the server listens. `isNew` declares that no client holds a seat. */
  async start(path: string, { isNew }: { readonly isNew: boolean }): Promise<void> {
    if (this.isService) return startAsService(path, isNew);
    const { becomeServer } = await import('@lic/server/src/cli/servers/serve.ts');
    await becomeOwnerOf(dirname(path));
    this.#isServing = true;
    return new Promise((resolve) => {
      this.#follow(becomeServer({ config: path, new: isNew }, resolve));
    });
  }

  /** Runs the set-up. If that makes this process the server, it goes on serving, even after a failure of the set-up. */
  exitCodeAfter(setUp: () => Promise<number>): Promise<number> {
    const finished = setUp().then(
      (exitCode) => {
        if (!this.#isServing) return exitCode;
        print('The server is running in the foreground. Ctrl-C stops it, and rerunning this command starts it again.');
        return this.#ended;
      },
      (error: unknown) => {
        if (!this.#isServing) throw error;
        printError(plain(`Setup is incomplete: ${describeFailure(error)}`));
        return this.#ended;
      },
    );
    return Promise.race([finished, this.#ended]);
  }
}

async function startAsService(path: string, isNew: boolean): Promise<void> {
  const { identity, data } = await asOwner(path, () => readServerConfig(path));
  const withdraw = () => asOwner(path, () => takeFirstStart(data, runtime.now()));
  await (isNew ? asOwner(path, () => declareFirstStart(data, runtime.now())) : withdraw());
  try {
    startService(path, { identity, data });
  } catch (error) {
    await withdraw();
    throw new LicError('NO_SERVER', `${errorMessage(error)} Fix the problem, and rerun the command.`);
  }
}
