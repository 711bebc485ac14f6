/**
 * credentials.ts - who the nodes are and who calls: TLS files and tokens. Files are read again while the client is open, for certificates and tokens are
 * renewed; one that can't be read just then, or is only half there, leaves what was read before.
 */
import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { isIP } from "node:net";
import { checkServerIdentity, type PeerCertificate, type TLSSocket } from "node:tls";
import { credentials, type ChannelCredentials } from "@grpc/grpc-js";
import { HoldfastError, wordsOf } from "./errors";

/** Paths of PEM files. */
export interface TlsOptions {
  /** The trusted certificate authorities. Default: the Node.js trust store. */
  caFile?: string;
  /** The client certificate. */
  certificateFile?: string;
  /** The private key of the client certificate. */
  keyFile?: string;
}

/** A token, or a function that returns the current one and is called before each attempt. */
export type Token = string | (() => string | Promise<string>);

export const LOOK_AGAIN_MS = 1000;

/** What a function makes of files, and makes anew where they have changed. */
class Loaded<T> {
  #value: T;
  #content: string;
  #lookedAt = performance.now();

  constructor(
    private readonly paths: readonly (string | undefined)[],
    private readonly make: (contents: (Buffer | null)[]) => T,
  ) {
    const contents = this.#read();
    this.#value = make(contents);
    this.#content = String(contents);
  }

  #read(): (Buffer | null)[] {
    return this.paths.map((path) => (path === undefined ? null : readFileSync(path)));
  }

  get(): T {
    const now = performance.now();
    if (now - this.#lookedAt >= LOOK_AGAIN_MS) {
      this.#lookedAt = now;
      try {
        const contents = this.#read();
        if (String(contents) !== this.#content) {
          this.#value = this.make(contents);
          this.#content = String(contents);
        }
      } catch {
        // What was read before still counts; nodes tell when it does not any more.
      }
    }
    return this.#value;
  }
}

function load<T>(option: string, paths: readonly (string | undefined)[], make: (contents: (Buffer | null)[]) => T): () => T {
  try {
    const loaded = new Loaded(paths, make);
    return () => loaded.get();
  } catch (error) {
    throw new HoldfastError("invalid", `${option}: ${wordsOf(error)}`, { cause: error });
  }
}

/** Returns the credentials of a channel to "host:port". */
export type Security = (address: string) => ChannelCredentials;

/** Some versions of Node.js, such as 26.5, mistake an IPv6 address for a name and refuse every certificate. */
function checkIp(ip: string, peer: PeerCertificate): Error | undefined {
  const mismatch = checkServerIdentity(ip, peer);
  if (mismatch === undefined || isIP(ip) !== 6 || !Buffer.isBuffer(peer.raw)) {
    return mismatch;
  }
  const withoutZone = ip.replace(/%.*/, "");
  return new X509Certificate(peer.raw).checkIP(withoutZone) === undefined ? mismatch : undefined;
}

/**
 * grpc-js sends the target's host as the TLS server name, and has no option to omit it. RFC 6066 forbids an IP address
 * there, and Node.js 26 and Bun refuse one. So the connector gets a target without a host, and the certificate is checked
 * against the address here.
 */
function credentialsForIp(ip: string, [ca, key, certificate]: (Buffer | null)[]): ChannelCredentials {
  const secure = credentials.createSsl(ca, key, certificate, { checkServerIdentity: (_, peer) => checkIp(ip, peer) });
  if (typeof secure._createSecureConnector !== "function") {
    return secure; // the method is undocumented; without it, runtimes that accept such a server name still work
  }
  const createConnector = secure._createSecureConnector.bind(secure);
  secure._createSecureConnector = (target, ...rest) => {
    const connector = createConnector({ ...target, path: "" }, ...rest);
    const connect = connector.connect.bind(connector);
    // Without a server name, Bun skips the callback above. So the check is repeated before the connection is used.
    connector.connect = async (socket) => {
      const connected = await connect(socket);
      const secured = connected.socket as unknown as Pick<TLSSocket, "getPeerCertificate">;
      const mismatch = checkIp(ip, secured.getPeerCertificate());
      if (mismatch !== undefined) {
        connected.socket.destroy();
        throw mismatch;
      }
      return connected;
    };
    return connector;
  };
  return secure;
}

/** The same function for as long as the files are the same. */
export function loadTls(tls: TlsOptions | undefined): () => Security {
  if (tls === undefined) {
    const plain: Security = () => credentials.createInsecure();
    return () => plain;
  }
  return load("tls", [tls.caFile, tls.keyFile, tls.certificateFile], (files): Security => {
    const [ca, key, certificate] = files;
    const forNames = credentials.createSsl(ca, key, certificate); // throws if a file is invalid
    return (address) => {
      const host = address.slice(0, address.lastIndexOf(":")).replace(/^\[(.*)\]$/, "$1");
      return isIP(host) === 0 ? forNames : credentialsForIp(host, files);
    };
  });
}

/** What a header can hold. The token itself is in no message. */
function checkToken(token: string): string {
  if (!/^[\x21-\x7e]{1,8192}$/.test(token)) {
    throw new HoldfastError("invalid", "token: the value is empty, is longer than 8,192 bytes, or contains invalid characters");
  }
  return token;
}

export function loadToken(token: Token | undefined, file: string | undefined): (() => string | Promise<string>) | undefined {
  if (token !== undefined && file !== undefined) {
    throw new HoldfastError("invalid", "token and tokenFile are mutually exclusive");
  }
  if (file !== undefined) {
    return load("tokenFile", [file], ([content]) => checkToken(String(content).trim()));
  }
  if (typeof token === "function") {
    return async () => checkToken(await token());
  }
  if (token !== undefined) {
    const checked = checkToken(token);
    return () => checked;
  }
  return undefined;
}
