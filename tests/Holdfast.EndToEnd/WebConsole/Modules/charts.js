import { chart } from '../parts/charts.js';
import { bytes } from '../view/text.js';
import { same } from './run.js';

export const most = 30;

const overlap = (a, b) =>
  Math.min(a.right, b.right) - Math.max(a.left, b.left) > 0.5 && Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 0.5;

export default {
  'no label covers the area of the lines'(random) {
    const values = Array.from({ length: 60 }, () => random.below(10 ** (1 + random.below(10))));
    const marks = Array.from({ length: random.below(4) }, (_, node) => ({ at: random.below(101) / 100, text: `node ${node} down` }));
    const figure = chart({ title: 'Memory', format: bytes, spanMs: 60_000, marks, series: [{ name: 'used', values }] });
    figure.style.width = `${220 + random.below(400)}px`;
    document.body.append(figure);
    figure.style.position = 'fixed';
    const area = figure.querySelector('svg').getBoundingClientRect();
    const labels = [...figure.querySelectorAll('span')];
    const covering = labels.filter((label) => overlap(label.getBoundingClientRect(), area)).map((label) => label.textContent);
    figure.remove();
    same(labels.filter((label) => label.textContent.endsWith('down')).length, marks.length, 'the number of marks');
    same(covering, [], 'the labels over the lines');
  },
};
