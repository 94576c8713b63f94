// An OpenID Connect provider with tokens of four seconds. It prints each grant, and ends a login whose refresh token is used twice.
// Usage: node identity-provider.js PORT CONSOLE_URL
import { generateKeyPairSync } from 'node:crypto'
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import Provider from 'oidc-provider'

const [port, consoleUrl] = process.argv.slice(2)
// The pages of the library load fonts from the internet.
const page = body => `<!doctype html><link rel="icon" href="data:,">${body}`

const provider = new Provider(`http://127.0.0.1:${port}`, {
  clients: [
    { client_id: 'millrace', client_secret: 'secret', redirect_uris: [consoleUrl], grant_types: ['authorization_code', 'refresh_token'] },
    {
      client_id: 'commands',
      token_endpoint_auth_method: 'none',
      response_types: [],
      grant_types: ['urn:ietf:params:oauth:grant-type:device_code', 'refresh_token'],
    },
  ],
  jwks: { keys: [generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ format: 'jwk' })] },
  claims: { profile: ['preferred_username', 'groups'], email: ['email'] },
  conformIdTokenClaims: false,
  findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, preferred_username: sub.replace('id-', ''), groups: ['billing'] }) }),
  pkce: { required: () => true },
  issueRefreshToken: () => true,
  rotateRefreshToken: true,
  ttl: { AccessToken: 4, IdToken: 4 },
  renderError: (context, error) => { context.body = JSON.stringify(error) },
  features: {
    devInteractions: { enabled: false },
    revocation: { enabled: true },
    deviceFlow: {
      enabled: true,
      userCodeInputSource: (context, form) => { context.body = page(form) },
      userCodeConfirmSource: (context, form) => { context.body = page(`${form}<button id="confirm" form="op.deviceConfirmForm">Yes</button>`) },
      successSource: context => { context.body = page('The device is logged in') },
    },
  },
})
provider.on('grant.success', ({ oidc }) => console.log(oidc.client.clientId, oidc.params.grant_type))
provider.on('grant.error', (_, error) => error.error === 'authorization_pending' || console.log('refused', error.error_detail))
provider.on('refresh_token.destroyed', token => console.log(token.clientId, 'revoked'))

/** Asks for a name, and consents to everything. */
async function interact(request, response) {
  const { params } = await provider.interactionDetails(request, response)
  if (request.method === 'GET') {
    response.setHeader('Content-Type', 'text/html')
    return response.end(page('<form method="post"><input name="username"><button id="login">Log in</button></form>'))
  }
  const accountId = `id-${new URLSearchParams(await text(request)).get('username')}`
  const grant = new provider.Grant({ accountId, clientId: params.client_id })
  grant.addOIDCScope(params.scope)
  await provider.interactionFinished(request, response, { login: { accountId }, consent: { grantId: await grant.save() } })
}

const others = provider.callback()
createServer((request, response) => (request.url.startsWith('/interaction/') ? interact : others)(request, response))
  .listen(Number(port), '127.0.0.1', () => console.log('ready'))
