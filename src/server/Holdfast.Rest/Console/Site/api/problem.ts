import type { Schemas } from './types.js';

/** A proxy's error response may lack any field. */
type ProblemFields = Partial<Schemas['Problem']>;

/** An error of etcd's JSON gateway. The code is gRPC's. */
interface EtcdError {
  readonly code: number;
  readonly message: string;
}

const ETCD_CODES: Readonly<Record<number, string>> = { 7: 'forbidden', 16: 'login-required' };

const fieldsOf = ({ code, message }: EtcdError): ProblemFields =>
  ({ code: ETCD_CODES[code] ?? `grpc-${code}`, detail: message.replace(/^etcdserver: (?:mvcc: )?/, '') }) as ProblemFields;

/** The page wrote the request's body, so a position in it tells the user nothing. The field's name does. */
const withoutPosition = (detail: string): string => detail
  .replace(/^A value has the wrong type\. See \$\S*\.(\w+), line \d+, byte \d+\.$/, 'The value for `$1` is not valid.')
  .replace(/ See \$\S*, line \d+, byte \d+\.$/, '');

/** What a node refused, in its own words (docs/reference/http-api.md). */
export class Problem extends Error {
  constructor(
    readonly status: number,
    readonly code: string,
    readonly detail: string,
    /** Of a write: `not-applied` or `unknown`. */
    readonly outcome: string | null,
  ) {
    super(`${detail} (${code})`);
  }

  static async of(response: Response): Promise<Problem> {
    const body = await response.json().catch(() => ({})) as ProblemFields | EtcdError;
    return typeof body.code === 'number'
      ? Problem.read(response.status, fieldsOf(body as EtcdError))
      : Problem.read(response.status, body as ProblemFields, response.statusText);
  }

  static read(status: number, { code, detail, title, outcome }: ProblemFields, otherwise = ''): Problem {
    return new Problem(status, code ?? `http-${status}`, withoutPosition(detail ?? title ?? otherwise), outcome ?? null);
  }
}

/** No node gave an answer. What was asked may have been done, unless it was only a question. */
export class NoAnswer extends Error {
  constructor() {
    super('No node responded.');
  }
}

export const isLoginRequired = (failure: unknown): boolean => failure instanceof Problem && failure.code === 'login-required';
