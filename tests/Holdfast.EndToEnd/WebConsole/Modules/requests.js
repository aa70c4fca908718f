import { publish, readChannels } from '../api/channels.js';
import { disconnect, readClients } from '../api/clients.js';
import { named, run, write } from '../api/commands.js';
import { whenLoggedOut } from '../api/http.js';
import { renewToken } from '../api/session.js';
import { same } from './run.js';

export const most = 1;

/** Refuses the first request of an action as if the session had ended. Returns whether that would reopen the login dialog. */
async function asksToLogIn(action) {
  const { fetch } = window;
  let asks = null;
  whenLoggedOut(async (isByUser) => { asks = isByUser; });
  window.fetch = () => {
    window.fetch = fetch;
    return Promise.resolve(Response.json({ code: 'login-required' }, { status: 401 }));
  };
  await action();
  return asks;
}

export default {
  async 'only changes reopen the login dialog'() {
    const key = named('requests/none');
    const reads = [() => readClients({}), () => readChannels(false, '', {}), () => run(key, [['TYPE', key.name]]), renewToken];
    const changes = [() => disconnect({ id: '999999999' }), () => publish(false, 'requests', ''), () => write(key, ['DEL', key.name])];
    for (const read of reads) same(await asksToLogIn(read), false, String(read));
    for (const change of changes) same(await asksToLogIn(change), true, String(change));
  },
};
