import { databaseOf, inDatabase } from '../api/databases.js';
import { keyOf, keyParameters, readKey } from '../api/key.js';
import { brief, findPrefix, folderOf, isPlain, keysLink, readLink, spell, spellName, typedKey, typedName } from '../parts/keynames.js';
import { same } from './run.js';

/** Any bytes, though mostly what people use. */
const key = (random) => random.one([
  () => keyOf(random.text(12)),
  () => keyOf(random.text(12, ['\\', 'x', '0', 'A', 'n', '\n', '\0', '/', ':', '\x7f'])),
  () => String.fromCharCode(...random.bytes(12)),
  () => `${keyOf(random.text(5))}${String.fromCharCode(...random.bytes(3))}${keyOf(random.text(5))}`,
])();

function throughField(text) {
  const field = document.createElement('input');
  field.value = text;
  return field.value;
}

export default {
  'every key is typed as it is shown'(random) {
    const one = key(random);
    same(typedKey(throughField(spell(one)), one), one, `the key that is shown as ${spell(one)}`);
    same(/[\p{Cc}\u2028\u202e\ufeff]/u.test(spell(one) + brief(one)), false, 'whether something in it is unseen');
    same(isPlain(one) || spell(one).includes('\\'), true, 'whether one sees that it is written in another way');
  },

  async 'every key is found by the name that is shown'(random) {
    const database = random.below(16);
    const [one, beside] = [key(random), key(random)].map((name) => inDatabase(database, name));
    const found = await findPrefix(throughField(spellName(one)), beside, async (prefix) => Number(prefix === one));
    same(found, one, `the key that is shown as ${spellName(one)}`);
  },

  'a key stays in its database when it is typed or left'(random) {
    const database = random.below(16);
    const one = inDatabase(database, key(random));
    same(typedName(throughField(spellName(one)), one), one, `the key that is shown as ${spellName(one)}`);
    same(databaseOf(folderOf(folderOf(one))), database, 'the database of its folders');
  },

  'every key has an address'(random) {
    const database = random.one([0, random.below(16)]);
    const name = key(random) || random.one(['', 'a']);
    const one = inDatabase(database, name);
    const prefix = random.one([folderOf(one), inDatabase(database, name.slice(0, random.below(name.length + 1)))]);
    const read = (address) => readLink(new URLSearchParams(new URL(address, 'http://localhost/console/').hash.split('?')[1]));
    same(read(keysLink({ key: one })), { key: one || null, prefix: folderOf(one) }, 'the key that an address names');
    if (prefix !== inDatabase(database)) same(read(keysLink({ prefix, key: one })), { key: one || null, prefix }, 'the key and prefix that an address names');
    const { key: text, key_encoding: encoding } = keyParameters({ key: one });
    same(readKey(text, encoding), one, 'the key that a call names');
  },
};
