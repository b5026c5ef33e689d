import { type Notice, noticeText } from '@lic/protocol';
import { linkTo } from '../../page/route.ts';
import { Icon } from '../../parts/icon.tsx';
import { Message } from '../../parts/texts.tsx';

/** Each notice with what to do, and the view in which to do it. */
export function Notices({ notices }: { readonly notices: readonly Notice[] }) {
  return (
    <ul class="notices" aria-label="Notices">
      {notices.map((notice) => (
        <li key={notice.id} data-tone={notice.severity}>
          <Icon name={notice.severity} />
          <div>
            <span class="spoken">{notice.severity}: </span>
            <b>
              <Message text={noticeText(notice)} />
            </b>
            <p class="muted">
              <Message text={notice.advice} />
            </p>
          </div>
          {linkFor(notice)}
        </li>
      ))}
    </ul>
  );
}

function linkFor({ code, feature, server }: Notice) {
  if (/^(FEATURE|LICENSE)_/.test(code)) return <a href={linkTo('license')}>See the license</a>;
  if (code === 'POOL_FULL' || code === 'MANY_DENIALS')
    return <a href={linkTo('holders', { feature })}>See the holders</a>;
  return server !== undefined && <a href={linkTo('servers')}>See the servers</a>;
}
