# SPDX-License-Identifier: BSD-2-Clause
"""The faults of the soak, and the changes that an operator makes. Each of them begins with a
whole cluster. Between them, the voters are the lasting one and two of the three mortal peers."""
import secrets
import shutil
import time
from random import Random
from signal import SIGCONT, SIGHUP, SIGKILL, SIGSTOP, SIGTERM, Signals
from typing import Callable, Iterable

import soak_jdk
from soak_cluster import (GATEWAYS, MORTAL_PEERS, NODES, PEERS, SPACE, VOTER, WORKER, Node, in_use,
                          net, note, now, start, stop, wait_for, write_secrets)
from soak_http import ask, exchange, metrics

voters = PEERS[:3]


def is_whole() -> bool:
    """True if all nodes know one leader, and all other peers work for it."""
    views = [metrics(node) for node in NODES]
    return (len({view['leader_epoch'] for view in views}) == 1 and
            any(view['leading'] and view['queue_workers'] == len(PEERS) - 1 for view in views))


def order(verb: str, node: Node) -> bool:
    """Send an order about the voters. False if it is impossible, or was carried out before."""
    answer = exchange('POST /voters', (200, 409), f'{verb} {node.id}')
    note(f'  {verb} {node.name}: {answer.body.strip()}')
    return answer.status == 200


def lead(node: Node) -> None:
    """Make this voter the leader."""
    wait_for(f'{node.name} to lead', lambda: metrics(node)['leading'] or order('lead', node))


def change_vote(verb: str, node: Node) -> None:
    """Add or remove a voter."""
    (voters.append if verb == 'add' else voters.remove)(node)
    ids = sorted(str(voter.id) for voter in voters)
    wait_for(f'the order to {verb} {node.name}',
             lambda: order(verb, node) or sorted(ask('GET /voters').split()) == ids)
    for gateway in GATEWAYS:
        wait_for(f'the voters {ids} at {gateway.name}',
                 lambda: sorted(ask('GET /voters', None, gateway).split()) == ids)


def spare() -> Node:
    """The mortal peer without a vote."""
    return next(peer for peer in MORTAL_PEERS if peer not in voters)


def move_vote(old: Node, new: Node) -> None:
    """Replace a live voter."""
    change_vote('add', new)
    change_vote('remove', old)


def rotate(name: str, logged: str) -> None:
    """Replace the secret or the token in the three steps of the operating guide."""
    old, new = in_use[name], secrets.token_hex(32)
    for lines in ([old, new], [new, old], [new]):
        write_secrets(name, lines)
        since = now()
        for node in NODES:
            node.send(SIGHUP)
        for node in NODES:
            node.wait_for_line(logged.format(len(lines)), since)


class Faults:
    """All choices come from the seed, and none from the state of the cluster."""

    def __init__(self, rng: Random, longest_s: float) -> None:
        self.rng, self.longest_s = rng, longest_s

    def deck(self) -> list[Callable[[], None]]:
        """Each fault once, in a random order."""
        deck = [self.kill_leader, self.kill_any_two, self.kill_gateway, self.kill_all_voters,
                self.clean_stop, self.pause, self.lost_disk, self.voter_change, self.new_secret,
                self.new_token, self.jdk_upgrade]
        if SPACE:
            deck += [self.partition, self.one_way_cut, self.packet_loss]
        return self.rng.sample(deck, len(deck))

    def hold(self) -> None:
        """Let the fault last. Most faults are short, and a few outlast every timeout."""
        time.sleep(self.rng.uniform(0.1, self.rng.choice([3, 3, 3, self.longest_s])))

    def restart(self, nodes: list[Node], how: Signals = SIGKILL) -> None:
        stop(nodes, how)
        self.hold()
        start(nodes)

    def mortal_voter(self) -> Node:
        return self.rng.choice([voter for voter in voters if voter is not VOTER])

    def victim(self) -> Node:
        """Any node, and often the leader."""
        return self.rng.choice([VOTER, VOTER, *NODES])

    def cut(self, ways: Iterable[tuple[Node, Node]]) -> None:
        orders = [f'cut {sender.id} {receiver.id}' for sender, receiver in ways]
        note('  ' + ', '.join(orders))
        for line in orders:
            net(line)
        self.hold()
        net('join')

    def kill_leader(self) -> None:
        lead(node := self.mortal_voter())
        self.hold()
        self.restart([node])

    def kill_any_two(self) -> None:
        self.restart(self.rng.sample([*MORTAL_PEERS, GATEWAYS[1]], 2))

    def kill_gateway(self) -> None:
        self.restart([GATEWAYS[1]])

    def kill_all_voters(self) -> None:
        """The lasting voter survives because it lends its vote for this time."""
        move_vote(VOTER, spare())
        self.restart(voters)
        move_vote(self.mortal_voter(), VOTER)

    def clean_stop(self) -> None:
        node = self.rng.choice([*MORTAL_PEERS, GATEWAYS[1]])
        if node in voters and self.rng.random() < 0.5:
            lead(node)
        self.restart([node], SIGTERM)

    def pause(self) -> None:
        node = self.victim()
        node.send(SIGSTOP)
        self.hold()
        node.send(SIGCONT)

    def lost_disk(self) -> None:
        """Only a minority may lack entries (L13). A write proves that the others lack none."""
        stop([node := self.mortal_voter()], SIGKILL)
        ask('PUT /keys/bulk', {'share': 21 - ask('GET /keys/bulk')['share']})
        shutil.rmtree(node.data)
        since = now()
        node.start()
        node.wait_for_line('has stored all entries that it lacked', since)
        # U2 allows the next lost disk only after the repair of this one.
        wait_for(f'the files of {node.name}', lambda: metrics(node)['files_lacking'] == 0)

    def voter_change(self) -> None:
        """Replace a live voter, or a dead one that comes back later."""
        old, new = self.mortal_voter(), spare()
        if self.rng.random() < 0.5:
            move_vote(old, new)
            return
        stop([old], SIGKILL)
        change_vote('remove', old)
        change_vote('add', new)
        old.start()

    def new_secret(self) -> None:
        rotate('secret', 'read anew, {} accepted')

    def new_token(self) -> None:
        old = in_use['token']
        rotate('token', '/token: {} token')
        exchange('GET /jobs', (401,), Authorization=f'Bearer {old}')

    def jdk_upgrade(self) -> None:
        since = now()
        WORKER.wait_for_line(f'was replaced by {soak_jdk.upgrade()}', since)

    def partition(self) -> None:
        side = {self.victim() for _ in range(self.rng.randint(1, 3))}
        self.cut((a, b) for a in NODES for b in NODES if (a in side) != (b in side))

    def one_way_cut(self) -> None:
        node, mute = self.victim(), self.rng.random() < 0.5
        self.cut((node, other) if mute else (other, node) for other in NODES if other is not node)

    def packet_loss(self) -> None:
        net('loss 5')
        net('delay 0 5000')
        self.hold()
        net('loss 0')
        net('delay 0 0')
