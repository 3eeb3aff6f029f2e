name: restarted-beyond-committed-log
description: Unclean elections shorten the committed log, and retention restarts a replica beyond its end.
topology:
  sites: [london, frankfurt]
  hosts:
    kafka1.london: {site: london}
    kafka2.london: {site: london}
    controller1.london: {site: london}
    controller2.frankfurt: {site: frankfurt}
    controller3.london: {site: london}
    app.london: {site: london}
    app.frankfurt: {site: frankfurt}
  lan: {delay: 26300us, jitter: 6575us}
  links:
    - {from: london, to: frankfurt, delay: 52500us, jitter: 13125us}
    - {from: frankfurt, to: london, delay: 52500us, jitter: 13125us}
cluster:
  kafka:
    mode: kraft
    version: fixed
    options:
      broker.rack: london
      replica.lag.time.max.ms: 10000
      replica.fetch.wait.max.ms: 2000
      socket.send.buffer.bytes: 524288
      socket.receive.buffer.bytes: 131072
      num.replica.fetchers: 2
      replica.high.watermark.checkpoint.interval.ms: 1000
      unclean.leader.election.enable: true
      default.replication.factor: 2
      num.partitions: 3
      log.flush.interval.messages: 50
      log.segment.bytes: 4000
      log.dirs: "/data/kafka-logs"
      num.recovery.threads.per.data.dir: 4
      log.retention.ms: 4000
      log.retention.check.interval.ms: 1000
      transaction.state.log.num.partitions: 3
      transaction.state.log.replication.factor: 2
      transaction.state.log.min.isr: 1
      transaction.abort.timed.out.transaction.cleanup.interval.ms: 1000
      offsets.topic.num.partitions: 3
      offsets.topic.replication.factor: 2
      group.consumer.session.timeout.ms: 10000
      group.consumer.min.session.timeout.ms: 10000
      group.consumer.heartbeat.interval.ms: 2000
      group.consumer.min.heartbeat.interval.ms: 2000
      num.io.threads: 32
      metadata.max.idle.interval.ms: 5000
    controllers:
      101: {host: controller1.london}
      102: {host: controller2.frankfurt}
      103: {host: controller3.london}
    brokers:
      1:
        host: kafka1.london
      2:
        host: kafka2.london
workload:
  topics: 2
  partitions: 3
  replication_factor: 2
  records_per_second: 4
  bursts:
    records_per_second: 40
    before: 100ms
    after: 100ms
  record_size: 1kB
  admin: app.london
  producers:
    - host: app.london
      count: 1
      topics: [topic-0]
      client: librdkafka
      options:
        transaction.timeout.ms: 20000
        max.in.flight.requests.per.connection: 1
        linger.ms: 0
        request.timeout.ms: 30000
        delivery.timeout.ms: 120000
      transactions:
        commit_interval: 5s
        protocol: 1
    - host: app.london
      count: 1
      topics: [topic-0]
  consumers:
    - host: app.frankfurt
      count: 1
      options:
        isolation.level: read_committed
        fetch.max.wait.ms: 2000
        auto.offset.reset: earliest
    - host: app.frankfurt
      count: 1
      group: readers
      options:
        fetch.max.wait.ms: 2000
        session.timeout.ms: 6000
        max.poll.interval.ms: 60000
        auto.commit.interval.ms: 1000
        group.instance.id: readers-1
        auto.offset.reset: earliest
    - host: app.frankfurt
      count: 1
      group: readers
      options:
        fetch.max.wait.ms: 2000
        session.timeout.ms: 6000
        max.poll.interval.ms: 60000
        auto.commit.interval.ms: 1000
        group.instance.id: readers-2
        auto.offset.reset: earliest
    - host: app.london
      count: 1
      topics: [topic-0]
      group: transformers
      options:
        fetch.max.wait.ms: 2000
        partition.assignment.strategy: CooperativeStickyAssignor
        session.timeout.ms: 20000
        max.poll.interval.ms: 60000
        auto.commit.interval.ms: 1000
        group.instance.id: transformers-1
      transform:
        to: topic-1
        transactions:
          commit_interval: 2s
          abort: 50%
          protocol: 1
        options:
          transaction.timeout.ms: 8000
          max.in.flight.requests.per.connection: 1
    - host: app.london
      count: 1
      topics: [topic-0]
      group: transformers
      options:
        fetch.max.wait.ms: 2000
        partition.assignment.strategy: CooperativeStickyAssignor
        session.timeout.ms: 20000
        max.poll.interval.ms: 60000
        auto.commit.interval.ms: 1000
        group.instance.id: transformers-2
      transform:
        to: topic-1
        transactions:
          commit_interval: 2s
          abort: 50%
          protocol: 1
        options:
          transaction.timeout.ms: 8000
          max.in.flight.requests.per.connection: 1
    - host: app.frankfurt
      count: 1
      topics: [topic-0]
      group: transformers
      options:
        fetch.max.wait.ms: 2000
        partition.assignment.strategy: CooperativeStickyAssignor
        session.timeout.ms: 20000
        max.poll.interval.ms: 60000
        auto.commit.interval.ms: 1000
        group.instance.id: transformers-3
      transform:
        to: topic-1
        transactions:
          commit_interval: 2s
          abort: 50%
          protocol: 1
        options:
          transaction.timeout.ms: 8000
          max.in.flight.requests.per.connection: 1
supervisor: {start_up: 1s..3s}
phases:
  warm_up: 34s
  faults: 2m
  quiet_hold: 26s
schedule:
  faults:
    - {at: 2619ms, for: 13770ms, fault: cut, from: "host-of broker2", to: [controller1.london, controller2.frankfurt, controller3.london], direction: both}
    - {at: 2907ms, for: 14110ms, fault: kill, process: controller101}
    - {at: 2997ms, for: 4706ms, fault: host-crash, host: "host-of controller102", unsynced: keep}
    - {at: 3091ms, for: 573ms, fault: kill, process: controller103}
    - {at: 3240ms, for: 42047ms, fault: impair, from: controller3.london, to: [controller1.london, controller2.frankfurt], direction: both, loss: 15%}
    - {at: 3348ms, for: 1180ms, fault: cut, from: "host-of broker2", to: "host-of broker1", direction: both}
    - {at: 3373ms, for: 28473ms, fault: slow-disk, host: "host-of controller102", sync: 172700us}
    - {at: 3737ms, for: 6583ms, fault: kill, process: broker2}
    - {at: 3914ms, for: 1ms, fault: kill, process: controller}
    - {at: 4045ms, for: 18630ms, fault: cut, from: "host-of broker1", to: [controller1.london, controller2.frankfurt, controller3.london], direction: both}
    - {at: 4189ms, for: 7066ms, fault: cut, from: controller1.london, to: [controller2.frankfurt, controller3.london], direction: both}
    - {at: 4197ms, for: 6670ms, fault: slow-disk, host: "host-of broker1", sync: 358200us}
    - {at: 4238ms, for: 1ms, fault: reset-connections, from: controller3.london, to: [controller1.london, controller2.frankfurt], direction: both}
    - {at: 4282ms, for: 14375ms, fault: pause, process: consumer-london-2}
    - {at: 4351ms, for: 6670ms, fault: slow-disk, host: "host-of broker2", sync: 358200us}
    - {at: 4741ms, for: 18365ms, fault: impair, from: controller1.london, to: [controller2.frankfurt, controller3.london], direction: both, rate: 120kbit}
    - {at: 5055ms, for: 47400ms, fault: cut, from: app.frankfurt, to: "host-of leader-of topic-1-2", direction: both}
    - {at: 5602ms, for: 20815ms, fault: impair, from: controller1.london, to: [controller2.frankfurt, controller3.london], direction: both, loss: 56%}
    - {at: 6166ms, for: 21845ms, fault: kill, process: "coordinator-of readers"}
    - {at: 7490ms, for: 4872ms, fault: slow-disk, host: "host-of broker2", sync: 1061100us}
    - {at: 7781ms, for: 6077ms, fault: host-crash, host: "host-of controller102", unsynced: lose}
    - {at: 7860ms, for: 12575ms, fault: restart, process: consumer-london-1, grace: 6288ms, delay: 2974ms}
    - {at: 8110ms, for: 1ms, fault: reset-connections, from: controller3.london, to: [controller1.london, controller2.frankfurt], direction: both}
    - {at: 8280ms, for: 4872ms, fault: slow-disk, host: "host-of broker1", sync: 1061100us}
    - {at: 8481ms, for: 1890ms, fault: pause, process: broker1}
    - {at: 8605ms, for: 1ms, fault: kill, process: controller103}
    - {at: 10165ms, for: 38400ms, fault: cut, from: app.london, to: "host-of leader-of topic-0-1", direction: both}
    - {at: 10454ms, for: 12829ms, fault: impair, from: "host-of broker2", to: "host-of broker1", direction: both, delay: 1271600us}
    - {at: 10555ms, for: 1263ms, fault: host-crash, host: "host-of broker2"}
    - {at: 11277ms, for: 1ms, fault: kill, process: controller}
    - {at: 11490ms, for: 1ms, fault: reset-connections, from: controller3.london, to: [controller1.london, controller2.frankfurt], direction: both}
    - {at: 12083ms, for: 4770ms, fault: kill, process: broker2}
    - {at: 12145ms, for: 6405ms, fault: slow-disk, host: "host-of broker2", latency: 18522100us}
    - {at: 12179ms, for: 2970ms, fault: cut, from: "host-of broker1", to: [controller1.london, controller2.frankfurt, controller3.london], direction: both}
    - {at: 12773ms, for: 5220ms, fault: restart, process: broker2, grace: 5220ms, delay: 0s}
    - {at: 13062ms, for: 1263ms, fault: host-crash, host: "host-of broker1"}
    - {at: 14008ms, for: 798ms, fault: kill, process: controller102}
    - {at: 14136ms, for: 35559ms, fault: impair, from: controller2.frankfurt, to: [controller1.london, controller3.london], direction: both, loss: 42%}
    - {at: 14291ms, for: 5818ms, fault: impair, from: "host-of broker1", to: [controller1.london, controller2.frankfurt, controller3.london], direction: both, delay: 149900us}
    - {at: 14839ms, for: 1ms, fault: kill, process: controller}
    - {at: 14855ms, for: 1ms, fault: reset-connections, from: controller2.frankfurt, to: [controller1.london, controller3.london], direction: both}
    - {at: 14874ms, for: 8038ms, fault: impair, from: "host-of broker2", to: [controller1.london, controller2.frankfurt, controller3.london], direction: both, delay: 77300us}
    - {at: 14932ms, for: 1ms, fault: reset-connections, from: controller2.frankfurt, to: [controller1.london, controller3.london], direction: both}
    - {at: 15184ms, for: 3600ms, fault: kill, process: broker2}
    - {at: 15946ms, for: 3662ms, fault: cut, from: "host-of broker1", to: "host-of broker2", direction: both}
    - {at: 16110ms, for: 1ms, fault: kill, process: controller102}
    - {at: 17150ms, for: 11520ms, fault: cut, from: "host-of broker1", to: [controller1.london, controller2.frankfurt, controller3.london], direction: both}
    - {at: 17311ms, for: 1ms, fault: reset-connections, from: controller1.london, to: [controller2.frankfurt, controller3.london], direction: both}
    - {at: 17438ms, for: 1ms, fault: kill, process: controller101}
    - {at: 17515ms, for: 1ms, fault: reset-connections, from: controller1.london, to: [controller2.frankfurt, controller3.london], direction: both}
    - {at: 17589ms, for: 3159ms, fault: cut, from: "host-of broker2", to: "host-of broker1", direction: both}
    - {at: 17778ms, for: 9990ms, fault: pause, process: broker1}
    - {at: 18266ms, for: 1482ms, fault: slow-disk, host: "host-of broker1", latency: 2683300us}
    - {at: 18505ms, for: 5220ms, fault: restart, process: broker2, grace: 5220ms, delay: 0s}
    - {at: 18524ms, for: 19250ms, fault: host-crash, host: "host-of broker2", unsynced: lose}
    - {at: 18743ms, for: 19362ms, fault: kill, process: controller102}
    - {at: 19711ms, for: 12893ms, fault: impair, from: controller2.frankfurt, to: [controller1.london, controller3.london], direction: both, delay: 115600us}
    - {at: 20713ms, for: 13770ms, fault: host-crash, host: "host-of broker1", unsynced: keep}
    - {at: 21600ms, for: 1ms, fault: kill, process: controller101}
    - {at: 22266ms, for: 3420ms, fault: kill, process: broker1}
    - {at: 22452ms, for: 12870ms, fault: kill, process: broker2}
    - {at: 22850ms, for: 1ms, fault: reset-connections, from: controller2.frankfurt, to: [controller1.london, controller3.london], direction: both}
    - {at: 23135ms, for: 169ms, fault: cut, from: [controller1.london, controller2.frankfurt, controller3.london], to: "host-of broker1"}
    - {at: 23926ms, for: 5510ms, fault: cut, from: "host-of broker1", to: "host-of broker2", direction: both}
    - {at: 25860ms, for: 1ms, fault: reset-connections, from: controller2.frankfurt, to: [controller1.london, controller3.london], direction: both}
    - {at: 26097ms, for: 399ms, fault: cut, from: [controller1.london, controller2.frankfurt, controller3.london], to: "host-of broker1"}
    - {at: 26498ms, for: 1ms, fault: reset-connections, from: controller1.london, to: [controller2.frankfurt, controller3.london], direction: both}
    - {at: 27518ms, for: 26847ms, fault: impair, from: "host-of broker1", to: [controller1.london, controller2.frankfurt, controller3.london], direction: both, delay: 306300us}
    - {at: 28083ms, for: 12849ms, fault: restart, process: consumer-london-2, grace: 6425ms, delay: 3057ms}
    - {at: 28277ms, for: 1440ms, fault: host-crash, host: "host-of broker1", unsynced: lose}
    - {at: 28358ms, for: 43800ms, fault: cut, from: app.frankfurt, to: "host-of leader-of topic-1-1", direction: both}
    - {at: 30172ms, for: 4140ms, fault: restart, process: broker2, grace: 4140ms, delay: 0s}
    - {at: 30980ms, for: 352ms, fault: cut, from: [controller1.london, controller2.frankfurt, controller3.london], to: "host-of broker1"}
    - {at: 33505ms, for: 15379ms, fault: cut, from: "host-of broker2", to: "host-of broker1", direction: both}
    - {at: 33884ms, for: 2307ms, fault: cut, from: [controller1.london, controller2.frankfurt, controller3.london], to: "host-of broker1"}
    - {at: 34229ms, for: 23737ms, fault: kill, process: "coordinator-of producer-london-1"}
    - {at: 34507ms, for: 8782ms, fault: flap, from: [controller1.london, controller2.frankfurt, controller3.london], to: "host-of broker2", down: 602ms, up: 1005673us}
    - {at: 38364ms, for: 1ms, fault: kill, process: controller102}
    - {at: 38667ms, for: 1ms, fault: reset-connections, from: controller2.frankfurt, to: [controller1.london, controller3.london], direction: both}
    - {at: 44410ms, for: 1ms, fault: reset-connections, from: controller2.frankfurt, to: [controller1.london, controller3.london], direction: both}
    - {at: 51253ms, for: 33390ms, fault: kill, process: broker2}
    - {at: 100688ms, for: 19312ms, fault: kill, process: broker1}
expect:
  steady_state:
    controllers: 1
    brokers: 2
    under_replicated: 0
    offline: 0
