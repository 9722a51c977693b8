#!/usr/bin/env ruby
# A broadcast node with a thread per message. It repeats each value to each peer until that peer acknowledges it.
# Gossip carries the time, a random id and the process id, so that the output depends on all three.
require 'json'
require 'securerandom'
require 'set'

class Node
  def initialize
    @lock = Mutex.new
    @values = Set.new
    @acknowledged = {} # The values that each peer is known to have.
  end

  def run
    Thread.new do
      loop do
        sleep rand(0.05..0.15)
        @lock.synchronize { gossip }
      end
    end
    $stdin.each_line do |line|
      Thread.new(JSON.parse(line)) { |message| @lock.synchronize { handle(message['src'], message['body']) } }
    end
  end

  private

  def transmit(dest, body)
    $stdout.write("#{JSON.generate({ src: @id, dest: dest, body: body })}\n")
  end

  def handle(src, body)
    reply = { type: "#{body['type']}_ok", in_reply_to: body['msg_id'] }
    case body['type']
    when 'init'
      @id = body['node_id']
      @acknowledged = (body['node_ids'] - [@id]).to_h { |peer| [peer, Set.new] }
    when 'broadcast'
      @values << body['message']
    when 'read'
      reply[:messages] = @values.to_a
    when 'gossip', 'gossip_ok'
      @values.merge(body['messages'])
      @acknowledged[src].merge(body['messages'])
      return if body['type'] == 'gossip_ok'

      reply = { type: 'gossip_ok', messages: body['messages'] }
    end
    transmit(src, reply)
  end

  def gossip
    @acknowledged.keys.shuffle.each do |peer|
      missing = (@values - @acknowledged[peer]).to_a
      next if missing.empty?

      transmit(peer, { type: 'gossip', messages: missing,
                       sent_at: Time.now.to_f, id: SecureRandom.uuid, pid: Process.pid })
    end
  end
end

$stdout.sync = true
Thread.abort_on_exception = true
Node.new.run
