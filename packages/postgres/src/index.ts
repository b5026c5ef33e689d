export { type Settings, settingsOf } from './settings.ts';
