#!/bin/sh
# Keeps one pull request with Flyball's advice open. Run it in a fresh clone of the branch that you deploy. It passes
# its arguments to `flyball backtest`, and ends with that exit code:
#
#     flyball-pull-request.sh -A --write clusters/prod
#
# It needs git, flyball and gh. Give each cluster its own FLYBALL_BRANCH.
set -eu

branch=${FLYBALL_BRANCH:-flyball/sizes}
title="Resize the workloads"
author=flyball@localhost
base=$(git symbolic-ref --short HEAD)

# Identifies the changes of a commit, apart from the times in flyball-cuts.txt, which differ in each run.
changes() {
    git diff "$1^" "$1" | sed -E 's/,[0-9T:-]+Z$//' | git patch-id --stable | cut -d ' ' -f 1
}

if [ -n "$(git status --porcelain)" ]; then
    echo "This clone has changes, which would end up in the pull request. Commit or remove them." >&2
    exit 2
fi

open=$(gh pr list --head "$branch" --base "$base" --json number,isCrossRepository \
    --jq 'map(select(.isCrossRepository | not))[0].number // empty')
pushed=$(git ls-remote origin "refs/heads/$branch" | cut -f 1)

if [ -n "$open" ]; then
    git fetch --quiet --depth 2 origin "$pushed"
    if [ "$(git log -1 --format='%ae %ce' "$pushed")" != "$author $author" ]; then
        echo "Somebody has changed the pull request #$open, so it stays as it is. Merge or close it to get new advice."
        exit 0
    fi
fi

# If some advice has no place, or a query fails, the other workloads still get their changes.
text=$(mktemp)
trap 'rm -f "$text"' EXIT
code=0
flyball backtest "$@" >"$text" || code=$?

if [ -z "$(git status --porcelain)" ]; then
    cat "$text"
    if [ -n "$open" ] && [ "$code" = 0 ]; then
        gh pr close "$open" --comment "Flyball no longer advises these changes."
    fi
    exit "$code"
fi

git switch --quiet --detach
git add --all
git -c user.name=Flyball -c user.email="$author" commit --quiet --message "$title"
commit=$(git rev-parse HEAD)
git switch --quiet "$base"

if [ -n "$open" ] && [ "$(changes "$commit")" = "$(changes "$pushed")" ]; then
    echo "The pull request #$open already has this advice."
    exit "$code"
fi

git push --quiet --force-with-lease="refs/heads/$branch:$pushed" origin "$commit:refs/heads/$branch"
if [ -n "$open" ]; then
    gh pr edit "$open" --body-file "$text"
else
    gh pr create --head "$branch" --base "$base" --title "$title" --body-file "$text"
fi
exit "$code"
