import { composeCommand } from '#src/cli/draft/containers/compose-config';
import { skip } from '#test/support/skip';

/** A hook that skips its tests without Docker Compose. */
export function needCompose(this: Mocha.Context): void {
  if (composeCommand().words === undefined) skip(this, 'Docker Compose is not installed');
}
