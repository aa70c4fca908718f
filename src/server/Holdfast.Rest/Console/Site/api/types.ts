// The JSON of the HTTP API. schema.d.ts is generated from the server's OpenAPI document (CONTRIBUTING.md).
import type { components } from './schema.js';

export type Schemas = components['schemas'];

/** Makes fields optional that older versions omit. During an upgrade, the console may fail over to an older node. */
export type OlderOmit<T, Field extends keyof T> = Omit<T, Field> & Partial<Pick<T, Field>>;
