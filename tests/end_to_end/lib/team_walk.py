"""team_walk.py - cloud_walk.py with shared state in a directory, where each kill takes the state directory with it

usage: team_walk.py CLOUD PROGRAM SIMULATOR [SCENARIO…]
"""
import pathlib
import shutil
import signal

import cloud_walk
from cloud_walk import commits_deleted, commits_resumed, unanswered_resumed
from simulated_cloud import IS_EXHAUSTIVE


def objects_among(paths):
    """A kill during a write leaves a draft, which the product deletes only a day later."""
    return [path for path in paths if not path.name.startswith(".memories-draft-")]


class TeamWalk(cloud_walk.Walk):
    def open_state(self):
        self.place = pathlib.Path(self.directory, "place")
        self.run("state", "init", str(self.place))
        self.environment = {"MEMORIES_STATE": str(self.place)}

    def finish(self, process, may_be_killed=False):
        result = super().finish(process, may_be_killed)
        if process.returncode == -signal.SIGKILL:
            shutil.rmtree(self.directory + "/state")
        return result

    def record(self):
        """Without a deployment, the place has only the last entry of each former one, and its snapshot."""
        deployment = super().record()
        if deployment is None:
            files = objects_among(self.place.glob("files/*/*"))
            assert not files, files
            for log in self.place.glob("logs/*/*"):
                entries = objects_among(log.iterdir())
                assert sorted(path.suffix for path in entries) == ["", ".snapshot"], entries
        return deployment


# As cloud_walk.WALKS.
if IS_EXHAUSTIVE:
    WALKS = {"standalone": {commits_resumed: (6, 1), commits_deleted: (3, 1), unanswered_resumed: (1, 1)},
             "consensus": {commits_resumed: (6, 1)}}
else:
    WALKS = {"standalone": {commits_resumed: (2, 9)}, "consensus": {unanswered_resumed: (1, 7)}}

if __name__ == "__main__":
    cloud_walk.main(TeamWalk, WALKS, list(WALKS))
