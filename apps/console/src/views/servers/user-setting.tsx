import type { Notice } from '@lic/protocol';
import { serversVariable } from '@lic/protocol/internal';
import { useRef } from 'preact/hooks';
import { useLicenses } from '../../page/use-answer.ts';
import { Card } from '../../parts/blocks.tsx';
import { CopyButton } from '../../parts/copy-button.tsx';
import { Name } from '../../parts/texts.tsx';
import type { Server } from './server-card.tsx';

interface UserSettingProps {
  readonly servers: readonly Server[];
  readonly noticeDetails: readonly Notice[];
}

/** The environment variable with which the vendor's products find these servers. */
export function UserSetting({ servers, noticeDetails }: UserSettingProps) {
  const vendor = useLicenses().value?.licenses[0]?.vendor;
  const code = useRef<HTMLElement>(null);
  if (vendor === undefined) return null;
  if (noticeDetails.some(({ code }) => code === 'ADDRESS_OUTDATED'))
    return (
      <Card title="Client configuration">
        <p>Not shown while a server's configuration still contains the address of a replaced machine.</p>
      </Card>
    );
  const setting = `${serversVariable(vendor)}=${servers.flatMap(({ addresses }) => addresses.slice(0, 1)).join()}`;
  return (
    <Card
      title="Client configuration"
      note="Set this environment variable on each machine that runs the application."
      aside={<CopyButton text={setting} shownIn={code} />}
    >
      <code ref={code} class="setting">
        <Name text={setting} />
      </code>
    </Card>
  );
}
