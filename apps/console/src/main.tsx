import { render } from 'preact';
import { keepConnected } from './page/connection.ts';
import { followAddress } from './page/route.ts';
import { restoreTheme } from './page/theme.ts';
import { Shell } from './shell/shell.tsx';

restoreTheme();
keepConnected();
followAddress();
render(<Shell />, document.body);
