/** Marks for operations: the shape shows the function, and colour and fill show the outcome. */

export const shapeNames = ['circle', 'square', 'triangle', 'diamond', 'wedge', 'bar'] as const;
export type ShapeName = (typeof shapeNames)[number];

/** The shape of the function with this index. */
export const shapeOf = (f: number): ShapeName => shapeNames[f % shapeNames.length] ?? 'circle';

/** The part of a canvas that is needed. SVG files are written without a DOM. */
interface Path {
  moveTo(x: number, y: number): void;
  lineTo(x: number, y: number): void;
  closePath(): void;
  rect(x: number, y: number, width: number, height: number): void;
  arc(x: number, y: number, radius: number, from: number, to: number): void;
}

function polygon(path: Path, points: readonly (readonly [number, number])[]): void {
  points.forEach(([x, y], at) => {
    if (at === 0) path.moveTo(x, y);
    else path.lineTo(x, y);
  });
  path.closePath();
}

/** Adds the outline of a shape with radius `r` around a point. All look equally heavy. */
export function addShape(path: Path, shape: ShapeName, x: number, y: number, r: number): void {
  switch (shape) {
    case 'circle':
      path.moveTo(x + r, y);
      path.arc(x, y, r, 0, 2 * Math.PI);
      return;
    case 'square':
      path.rect(x - r * 0.85, y - r * 0.85, r * 1.7, r * 1.7);
      return;
    case 'triangle':
      return polygon(path, [
        [x, y - r * 1.2],
        [x + r * 1.15, y + r * 0.8],
        [x - r * 1.15, y + r * 0.8],
      ]);
    case 'diamond':
      return polygon(path, [
        [x, y - r * 1.25],
        [x + r * 1.25, y],
        [x, y + r * 1.25],
        [x - r * 1.25, y],
      ]);
    case 'wedge':
      return polygon(path, [
        [x, y + r * 1.2],
        [x + r * 1.15, y - r * 0.8],
        [x - r * 1.15, y - r * 0.8],
      ]);
    case 'bar':
      path.rect(x - r * 0.5, y - r * 1.2, r, r * 2.4);
  }
}

/** The same outline for SVG. */
export function shapePath(shape: ShapeName, x: number, y: number, r: number): string {
  const steps: string[] = [];
  addShape(
    {
      moveTo: (px, py) => steps.push(`M${px} ${py}`),
      lineTo: (px, py) => steps.push(`L${px} ${py}`),
      closePath: () => steps.push('Z'),
      rect: (px, py, width, height) => steps.push(`M${px} ${py}h${width}v${height}h${-width}Z`),
      arc: (_x, _y, radius) => {
        const half = `a${radius} ${radius} 0 1 0`;
        steps.push(`${half} ${-2 * radius} 0${half} ${2 * radius} 0`);
      },
    },
    shape,
    x,
    y,
    r,
  );
  return steps.join('');
}
