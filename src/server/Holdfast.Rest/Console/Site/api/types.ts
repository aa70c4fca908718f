// The JSON of the HTTP API. schema.d.ts is generated from the server's OpenAPI document (CONTRIBUTING.md).
import type { components } from './schema.js';

export type Schemas = components['schemas'];
