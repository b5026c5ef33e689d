#!/usr/bin/env node
// The stock command, which has no plug-ins. This file is CommonJS, which Node starts sooner than an ES module. It is
// committed, since package managers link a bin before anything is built.

// Without a listener, SIGUSR1 opens Node's debugger.
process.on('SIGUSR1', () => {});
// A reload may come before a server is loaded, and SIGHUP would end it. The server reads its configuration later anyway.
if (process.argv[2] === 'serve') process.on('SIGHUP', () => {});

void require('./launch.js').launch();
