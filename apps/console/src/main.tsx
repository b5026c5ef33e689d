import { render } from 'preact';
import { keepConnected } from './page/connection.ts';
import { acceptDroppedFiles } from './page/dropped-files.ts';
import { keepFocus } from './page/focus.ts';
import { followPrinting } from './page/printing.ts';
import { followAddress } from './page/route.ts';
import { continueSignIn } from './page/sign-in.ts';
import { restoreTheme } from './page/theme.ts';
import { Shell } from './shell/shell.tsx';

restoreTheme();
keepConnected();
continueSignIn();
followAddress();
followPrinting();
acceptDroppedFiles();
keepFocus();
render(<Shell />, document.body);
