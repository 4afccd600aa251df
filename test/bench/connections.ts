/** Counts the SSH connections and their round trips in the IPv4 packets between a client and the machines. */

interface Connection {
  opened: number;
  /** The time of the last packet with data. */
  ended: number;
  roundTrips: number;
  /** Whether the server has sent the last data. */
  answered: boolean;
}

export interface ConnectionCounts {
  connections: number;
  /** The connections on the critical path: the last one, the one that ended last before that one opened, and so on. */
  critical: number;
  /** How often those connections send data after an answer. The TCP handshake counts as one. */
  roundTrips: number;
}

const tcp = 6;
const sshPort = 22;

export class SshConnections {
  private readonly all: Connection[] = [];
  private readonly byClientPort = new Map<string, Connection>();

  /** Records a packet that passes the client's network interface at `time`. */
  record(packet: Buffer, time: number): void {
    if (packet[0] >> 4 !== 4 || packet[9] !== tcp) return;
    const segment = packet.subarray((packet[0] & 15) * 4);
    const [source, destination] = [segment.readUInt16BE(0), segment.readUInt16BE(2)];
    if (source !== sshPort && destination !== sshPort) return;
    const isAnswer = source === sshPort;
    const key = isAnswer ? `${packet.readUInt32BE(12)} ${destination}` : `${packet.readUInt32BE(16)} ${source}`;
    const isSyn = (segment[13] & 2) !== 0;
    if (isSyn && !isAnswer) {
      const connection = { opened: time, ended: time, roundTrips: 1, answered: true };
      this.all.push(connection);
      this.byClientPort.set(key, connection);
    }
    const connection = this.byClientPort.get(key);
    if (connection === undefined || segment.length === (segment[12] >> 4) * 4) return;
    if (connection.answered && !isAnswer) connection.roundTrips++;
    connection.answered = isAnswer;
    connection.ended = time;
  }

  count(): ConnectionCounts {
    const path: Connection[] = [];
    for (const each of [...this.all].sort((a, b) => b.ended - a.ended))
      if (path.length === 0 || each.ended <= path[path.length - 1].opened) path.push(each);
    const roundTrips = path.reduce((sum, each) => sum + each.roundTrips, 0);
    return { connections: this.all.length, critical: path.length, roundTrips };
  }
}
