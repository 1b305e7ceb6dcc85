/// The data of `FormerSteps`. `ReleasedCourseTests` adds to it. Never change or remove an entry.
enum FormerStepTable {
  static let text: String = #"""
    backpressure bound 369a2f035085b44c 0
    +shown premise "Somebody has to say no" "Customers place 8 orders a second, and you can't add \#
    threads. You can limit the queue, and you can have checkout refuse orders whenever it's full." "The \#
    worker stalls from 1 to 2 s. At 5 s, it slows to 4 a second for good."
    +shown goal "Ride out the 1-second stall without refusing an order" "Keep every accepted order's wait \#
    under 6 s, until 20 s"
    +shown debrief "A limit of {in_run(bounded, queue_limit)} left room for the brief stall, but kept \#
    the line short enough for a slow worker. Once the queue filled up, 4 orders a second had nowhere to \#
    go. You turned those customers away at checkout, so nobody who got in waited as long as 6 seconds."

    chaos-engineering off 1477334059b40ac7 0
    +shown premise "Turn off the CDN" "The premiere has drawn about 200 viewers per second, and the \#
    origin is almost idle. Do we really need those edges? A cache size of 0 turns them off. Fetches then \#
    queue at the origin, as ■, or as = if they're duplicates."
    +shown goal "Send the whole crowd to the origin" "Keep going until viewers give up"
    +shown debrief "The origin was idle only because the edges were doing its work. Without them, it got \#
    four times as many requests as it could serve. Its queue filled up with fetches (■), many of them \#
    duplicates (=), and viewers who used to wait 10 ms gave up after 3 seconds." "A bigger origin would \#
    clear the queue, but Tokyo would still be a 150 ms round trip away. An edge takes care of both the \#
    crowd and the distance."

    chaos-engineering upgrade 3856a5e8efb326a0 0
    +shown premise "A good time for an upgrade" "The edges need an upgrade, which means turning the CDN \#
    off for 3 seconds and losing their copies. It's quiet right now. Pick your moment." "The premiere is \#
    at 9 s, and its crowd lasts for 10 seconds."
    +shown goal "Have the CDN off for 3 seconds" "Get to 23 s, with nobody waiting over a second for an \#
    episode"
    +shown debrief "Once the crowd had gone, the origin could cope by itself, with hardly any queue. Even \#
    with the CDN off, the longest wait for an episode was only {worst_wait}."

    chaos-engineering hook 173ebb317677e74b 0
    +shown premise "Sunday, 3 a.m." "The site is designed to survive the loss of any edge server, or any \#
    service behind the personal picks. If `recs` doesn't respond, for example, `api` falls back to a list \#
    of popular movies. None of this has been tested. You get one crash." "Whatever you crash stays down."
    +shown goal "Stop the movies by crashing one of those"
    +shown debrief "`recs` needs `profile`, so it failed, and `api` turned to its fallback, just as \#
    designed. But the list of popular movies comes from `profile` too. Crashing `recs` itself wouldn't \#
    have stopped the movies. You found the one service that takes out both the plan and the backup plan." \#
    "That's a **hidden dependency**. Fallbacks run so rarely that such a flaw can go unnoticed for \#
    months, and then strike while everyone's asleep."

    chaos-engineering hunt 1ff19802641027aa 0
    +shown premise "Run your own experiment" "Your manager wants to announce that the site survives the \#
    loss of any of those seven. Design an experiment that refutes that." "A blast radius of 100% is a \#
    real crash."
    +shown goal "Keep the outage to 15 seconds or less" "Refute the claim, and recover with three errors \#
    or fewer"
    +shown debrief "To check that a viewer's sign-in isn't forged, `api` needs keys from `auth`. It keeps \#
    them in a cache, where they expire after 6 seconds. The monkey's 3-second outages were over before \#
    the keys expired, so repeating those, or hurting more viewers, would never have found this. Yours \#
    outlasted the cache, so the keys expired for the viewers in your experiment. Each × under `viewers` \#
    is a movie that failed to start as a result."

    circuit-breakers choose 2f1fbe613e452fa5 0
    +shown premise "Pick two" "There are two more defenses. A **bulkhead** gives each dependency its own \#
    threads, like the walls that keep one leak from flooding a ship. A **fallback** replaces a failed \#
    call with a substitute, such as a stored list of popular movies. You have time to ship only two \#
    changes." "From 5 s on, `recs` will take 10 s to answer. A timeout of 0 means none."
    +shown goal "Reach 10 s without a failed movie or an error page"
    +shown debrief "There were two problems, and you spent one change on each. A bulkhead or a tight \#
    timeout keeps `recs` from taking every thread, so movies still start. The calls to `recs` fail either \#
    way, and the fallback turns those failures into a usable page. A breaker would have been too late, \#
    since it opens only after many calls have failed."

    circuit-breakers back-off b7abfab8018d4118 0
    +shown premise "Back off" "The team that runs `recs` begs you to back off while it's slow. Your boss \#
    wants real recommendations back as soon as it's over. You can choose how long a breaker stays open \#
    before each trial call." "`recs` will be slow from 5 to 25 s. Calls time out after 1 s."
    +shown goal "At 24 s, have `recs` working on at most 7 calls" "By 27 s, be calling `recs` normally \#
    again"
    +shown debrief "The bulkhead protects only the gateway. The breaker protects `recs` too, because \#
    while it's open, `recs` gets only the occasional trial call. It's down to {recs.busy} calls in \#
    progress, from 45 without a breaker."

    clock-skew small a74f95f4fa1c8494 0
    +shown premise "Better clocks" "The newspaper has reset its clocks, and both are now within 100 ms of \#
    the true time. \"That's close enough,\" says a colleague. \"The later write will always win.\" Prove \#
    them wrong." "Both replicas start out empty."
    +shown goal "Make a write lose to one that was acknowledged before it began" "Let both replicas \#
    settle on the earlier write"
    +shown debrief "Ann wrote after Ben, and yet both replicas kept Ben's headline. Each clock is only \#
    100 ms off, but in opposite directions, so for 200 ms after Ben writes, Ann gets a lower timestamp. \#
    Better clocks make that window smaller. To close it, they'd have to differ by less than the 4 ms that \#
    Ben's acknowledgment and Ann's request spend on the network."

    clock-skew versions 99d02d58236bc7d7 0
    +shown premise "No clocks at all" "\"No clocks, no lost writes,\" says your colleague. The highest \#
    version wins, and B wins ties. Can an old write still beat a new one?" "Both replicas start out \#
    empty."
    +shown goal "Get a write outranked by one that's at least a second older" "Let both replicas settle \#
    on the older value"
    +shown debrief "A replica can only count past the versions that it has seen. You kept the older write \#
    from crossing, so the newer one didn't get a higher version, and it was bound to lose once the \#
    replicas compared notes. A counter records what a node had heard, and not what time it was. That \#
    turns out to be useful, and the lesson on Lamport clocks builds on it."

    clock-synchronization lease 40147fe5d50318e6 0
    +shown premise "A correction with a side effect" "To settle an auction, the site takes a 5-second \#
    **lease** (a lock that expires), and it needs all 5 seconds. NTP steps any offset above the step \#
    threshold, and slews smaller ones." "The site is 2 s slow. It takes the lease at 0.9 s, and syncs at \#
    1 s."
    +shown goal "Let the lease last for its full 5 seconds" "Have the clock within 10 ms of the true time \#
    when it ends"
    +shown debrief "NTP stepped the wall clock by 2 seconds, and the lease never noticed, because the \#
    monotonic clock doesn't jump. It lasted for its full 5 seconds, and the wall clock is exact."

    data-locality hybrid 6749ac6f8f709367 0
    +shown premise "Hybrid fan-out" "\"Now no mix of 70 requests per second can hurt us,\" says a \#
    colleague. You control how many timelines the users read each second, and how many posts they write." \#
    "Data is placed by town, and fan-out is hybrid. An ordinary post is shown."
    +shown goal "Send at most 70 reads and posts per second in all" "Push a server above 110 operations \#
    per second"
    +shown debrief "A read is one operation, but each ordinary post still costs a write (+) per follower, \#
    so hybrid fan-out is a bet that people read far more often than they post. No design is best for \#
    every workload."

    distributed-snapshots draw daabed863daec3cd 0
    +shown premise "Draw a cut" "Your first stroke draws a straight cut just after the selected event. \#
    Each later one moves the cut only on that event's timeline. Cook the books, in five strokes at most."
    +shown goal "Draw a cut that counts exactly 1,060 coins"
    +shown debrief "This cut has coins arriving in its past, but leaving in its future, so both the \#
    sender and the receiver count them. That's an effect without its cause. A straight cut can never do \#
    that, because no message arrives before it's sent."

    distributed-snapshots bend 228ecaee8f9441a9 0
    +shown premise "Consistent cuts" "In a **consistent cut**, every message received before the cut was \#
    also sent before it. It doesn't have to be straight, which is lucky, since clocks disagree. You get \#
    six strokes."
    +shown goal "Draw a consistent cut with at least 180 coins in transit"
    +shown debrief "There was no instant at which that many coins were in transit, and yet this cut adds \#
    up to exactly 1,000. Every transfer that crosses it goes from past to future, so each coin is counted \#
    once. With slightly different timing, the bank could have been in just that state, and no branch \#
    could tell the difference."

    distributed-snapshots fifo 7293aee62bf0160c 0
    +shown premise "Fool the markers" "The algorithm is provably correct, but every proof has \#
    assumptions. An audit with markers has just begun, and `oslo` sent coins to `rome` both before and \#
    after it recorded its balance. You can delay any message, but you can't lose one." "oslo sent rome \#
    100 coins, then its marker, and then 30 coins."
    +shown goal "Make the audit finish with more than 1,000 coins"
    +shown debrief "The 30 coins left after oslo had recorded its balance, so oslo counted them. But they \#
    overtook the marker, so rome took them for coins from before the cut, and counted them too. Delay \#
    alone does no harm: as long as each transfer stays on its own side of the marker, the total is 1,000."

    eleven-nines half e38ee41a2c78fb98 0
    +shown premise "Cut the bill" "Design your own code before the fire. The three data centers share \#
    each photo's fragments as evenly as they can." "`north` burns down at 2 s, and stays closed for four \#
    months. The other disks are old, so some of them will die in the meantime."
    +shown goal "Store a photo in at most 12 MB" "Keep every photo until north is repaired"
    +shown debrief "Your {min_fragments}-of-{copies} code came out of the fire with a fragment to spare, \#
    so whenever another disk died, there was still enough to repair it from. Three copies would have had \#
    the same margin, in 18 MB. A 2-of-3 code, or two plain copies, would have none to spare here, and \#
    would lose a photo to the next dead disk." "The catch is that every read and every repair now needs \#
    {min_fragments} disks instead of one."

    failure-detectors tune b0bd007a14e7da57 0
    +shown premise "Tune the timeout" "Suspecting a live node is a **false positive**, and each one can \#
    page an engineer or trigger a needless failover. But a longer timeout adds to the **detection time**, \#
    during which requests keep going to a dead server. Pick one timeout for the whole run." "n3 still \#
    stalls now and then. At 20 s, n1 really will crash."
    +shown goal "Detect the crash within 1 second, with no false positives"
    +shown debrief "Your timeout outlasted every gap in n3's heartbeats, such as the one just before 19 \#
    s, so there were no false positives. The price was waiting that long to notice that n1 was dead: the \#
    bar under its row is the whole timeout."

    happens-before hook 9b84151eb4859bae 0
    +shown premise "The wrong track" "Three friends are catching a train, and you're the phone network. \#
    `r` has just texted \"Coming!\", and `p` has told both others, \"We're now on track 9.\" This \#
    **space-time diagram** gives each of them a timeline. A text takes 400 ms." "At 2 s, q will react to \#
    the news by telling r to run."
    +shown goal "Make r run for the train without knowing about track 9" "Deliver all four texts in the \#
    end"
    +shown debrief "`q` said \"Run!\" because of the news from `p`, but `r` got the two in the opposite \#
    order, and ran to the old track. Nothing in the text from `q` said that another was missing. Keeping \#
    each link in order, as TCP does, wouldn't have helped, because the two came over different links."

    happens-before label 622ec414ae60482a 0
    +shown premise "Before, after or concurrent?" "Now the three nodes chat at random. The Space-time \#
    panel turns the diagram on its side, so time runs to the right, each dot is an event, and each `chat` \#
    arrow is a message. Does event A happen before B, after it, or neither? You get one answer for each \#
    pair."
    +shown goal "Classify five pairs, with one mistake at most"
    +shown debrief "The test is always the same: can you get from one event to the other along timelines \#
    and arrows? The picture answers that for the earlier event of your last pair: `►` marks every event \#
    that it can reach, and `○` those that are concurrent with it. It's tempting to go by which is farther \#
    left, but being earlier isn't enough. Without a chain of messages, the later event's node couldn't \#
    have known about the earlier one."

    happens-before act c79ee52238d11dda 0
    +shown premise "Far apart, and still concurrent" "In everyday speech, \"concurrent\" means \"at the \#
    same time\". How far can you stretch that? These three now talk so much that news of any event soon \#
    gets around. You may cut two links, each in one direction, and you have 15 seconds." "Each node sends \#
    a message about twice a second."
    +shown goal "Make an event on r concurrent with one on q, 10 s later"
    +shown debrief "News from `r` had two routes to `q`, one direct and one through `p`, and you broke \#
    both. Cutting only the direct link isn't enough, because happens-before is transitive."

    hash-ring grow c696636a80574db3 0
    +shown premise "Make room for the sale" "`B` and `C` are too full, and you can afford two more \#
    servers. Read the ring as a clock: `N` would land at 1 o'clock, `E` at 5, `J` at half past 8, and `K` \#
    at 10." "A key belongs to the first server clockwise from it."
    +shown goal "End up with 300 keys or fewer on every server, once they've stopped moving"
    +shown debrief "In this example, `K` takes **157** keys from `B`, and `N` takes **60** from `C`, even \#
    though it lands next to `B`. A newcomer takes only the keys between the previous server and itself \#
    (the thick arcs), so the other **783** stay put."

    heterogeneity upgrade de260b389a3daad7 0
    +shown premise "A rolling upgrade" "Now do it properly. The gateway must never reject a reading, and \#
    only one sensor may be offline at a time." "A sensor takes 1 second to upgrade."
    +shown goal "Get all three sensors onto v2" "End with a gateway that reads only v2"
    +shown debrief "While old and new sensors ran side by side, your gateway could read both, so it \#
    didn't matter which sensor went first. Switching straight to v2 would have cut off the sensors that \#
    were still waiting. You dropped v1 only once nobody was sending it."

    lamport-clocks jump 3032f6662a536b76 0
    +shown premise "Sort the log backward" "\"Sort the log by Lamport timestamp, and you'll see what \#
    really came first,\" says a colleague. Three messages are coming up, and you can send two of your own \#
    first." "At 2 s, p will send, then q, and then r, before any of that arrives."
    +shown goal "Make the log list those three sends in reverse"
    +shown debrief "They left in the order `p`, `q`, `r`, and the log says `r`, `q`, `p`. A receiver \#
    always ends up ahead of the sender, so your messages left `r` with the lowest clock and `p` with the \#
    highest. Then each node sent its message before it had received the others'." "The log isn't broken, \#
    though. Those sends were concurrent, so none could have caused another, and Lamport clocks promise \#
    nothing about their order."

    linearizability more 8e6f441f5713ea8a 0
    +shown premise "The smallest violation" "Now build a bad history of your own. Each replica still \#
    responds from its own copy, and passes writes on to the others afterward. The checker will judge, and \#
    you get only two operations." "Lee uses n1, and Sam uses n2. Every message takes 500 ms."
    +shown goal "Violate linearizability with two operations on `dose`"
    +shown debrief "Lee's write was acknowledged before Sam's read began, so the read has to come second. \#
    But you kept the write from reaching n2, which answered anyway, with no value at all (`nil`, or `-`). \#
    Reading first wouldn't have counted, since a read may miss a write that hasn't finished."

    multi-tenancy six 5ff269c9c945cd47 0
    +shown premise "Six servers" "Choose a policy, and its quota or weight. With fair queueing, the \#
    weight is how many turns the shop gets for each turn of another tenant's." "You have six servers, and \#
    the 750 video jobs arrive at noon."
    +shown goal "Guarantee every tenant a sixth of the pool" "Keep the shop's p99 at or below 150 ms \#
    until midnight" "Finish all the video jobs by midnight"
    +shown debrief "At 4 p.m., the pool is full, yet the shop's p99 is low. The shop (s) gets a turn \#
    almost as soon as it asks, so its queue stays short, and the video jobs (v) fill capacity that would \#
    otherwise sit idle. A quota can't do that, because it holds a tenant back even when servers are free. \#
    Mixing latency-sensitive traffic with batch work is how large clusters reach high utilization."

    partial-failure rack 7dd48bb3a8fd0343 0
    +shown premise "Attack the fix" "\"Each server is down 1% of the time, so both replicas are down just \#
    1% of 1% of the time,\" says the team. \"No single fault can stop us now.\" You get one."
    +shown goal "Make every page fail with a single fault"
    +shown debrief "No single crash could have done that, but splitting the network (a partition) cut the \#
    web servers off from both databases, and there's no fallback for the catalog. A replica that you \#
    can't reach is as good as dead." "The team multiplied 1% by 1%, which is valid only for independent \#
    failures, where one replica's bad luck says nothing about the other's."

    race-conditions regions aad9a0a4b74fb70d 0
    +shown premise "Beat compare-and-set" "\"Every sale is an atomic compare-and-set,\" says the airline, \#
    \"and the news gets around in a fraction of a second.\" You get one fault." "Ana books in Paris at 1 \#
    s, and Ben books in Boston at 1.5 s."
    +shown goal "Sell 12A twice, in spite of compare-and-set"
    +shown debrief "News of Ana's sale didn't reach `boston` in time, so its replica still said that 12A \#
    was free, and Ben's compare-and-set succeeded. Dropping one message isn't enough, because the next \#
    list repeats the sale. But your fault lasted, and `boston` keeps selling whether or not it hears from \#
    `paris`."

    safe-deploys cells 7d4a1ba2e3cd72f6 0
    +shown premise "When it gets through anyway" "The team has split its four servers into four cells. \#
    With those in place, they've stopped bothering with waves, although a server still has to restart to \#
    get new code. Fix their plan before the release goes out." "v2 goes out at 1 s. The customer who \#
    kills servers arrives at 12 s."
    +shown goal "Roll out v2 without failing a request" "Keep at least two servers from ever dying, until \#
    16 s"
    +shown debrief "With two cells, that customer could kill only their own cell's two servers. The other \#
    two have the same bug, and they've run v2 without an error. Four cells would shrink the damage \#
    further, but a cell of one has no spare to cover a restart."

    scaling-limits near b88274778bbb78dc 0
    +shown premise "A slow timeline" "Most people's friends live in their own town, and yet a timeline \#
    takes 80 ms to load. You can afford one change, to the network or to the site's settings."
    +shown goal "Load the typical timeline within 10 ms"
    +shown debrief "You stored each user's posts in their own town, so a timeline needs far fewer shards, \#
    and this one needs only oslo. The servers and cables are the same as ever, but most requests no \#
    longer cross the ocean. Keeping data that's used together in the same place is **data locality**." \#
    "It's never perfect. Anyone with a friend overseas still waits 80 ms."

    storing-the-web crash 4018cfcadde5af1f 0
    +shown premise "Lose a server" "It's the middle of the night, and nobody is coming to fix anything. \#
    Each server sends the master regular heartbeats (•), to show that it's alive. Take your pick of the \#
    six, and keep an eye on the number of copies."
    +shown goal "Crash a server" "Let the clock run, and see what the master does"
    +shown debrief "The server is still dead, but every chunk has three replicas again. Each of its \#
    twelve chunks had two replicas elsewhere, so the master ordered new copies from those. That's \#
    **re-replication**. GFS treats a failure as routine, and repairs the damage without waking anyone."

    storing-the-web five 2897968a142fd6ce 0
    +shown premise "The last server standing" "Here's a fresh cluster. \"With three replicas, we can \#
    count on surviving two crashes,\" says your colleague. \"Five would be hopeless, since each server \#
    holds only half of the file.\" Prove her wrong." "Whatever you crash stays down."
    +shown goal "Get down to one server" "Keep every chunk readable"
    +shown debrief "The surviving server started with half of the file, and the master copied the rest \#
    there to replace what your crashes took away. The same five crashes all at once would have cut you \#
    off from twelve chunks. Three replicas don't limit you to two failures. They buy time, and the data \#
    survives as long as the repairs keep ahead of the failures."

    storing-the-web thrice 1f165e52049935da 0
    +shown premise "Third time's the charm" "A master hands 24 map tasks to six workers, and then 6 \#
    reduce tasks. If a worker goes silent, its tasks go to the others. You get two crashes."
    +shown goal "Make the job start task m4 three times" "Let it finish, and see if the counts are right"
    +shown debrief "You killed two of the six workers, and the job still counted all {expected} words \#
    correctly. A task's input is safe in GFS, and the same input always gives the same result, so the \#
    master can just run it again somewhere else. That's **re-execution**." "It reruns even finished map \#
    tasks, whose results were on the dead worker's disk. But your crashes cost only time: {job_time} \#
    instead of about 10."

    system-models delay 1806dc20bc5a7c35 0
    +shown premise "The fine print" "Her proof is right, but it assumes a **synchronous** system: there's \#
    a known limit on how long messages and nodes can take, so a node that misses the timeout must have \#
    crashed. Now n1 and n2 are both campaigning, and you control the network's delays. You can't lose a \#
    message or crash a node." "A candidate wins after 500 ms without a no."
    +shown goal "Get two winners"
    +shown debrief "Both candidates went 500 ms without hearing a no, so both won. Every node was \#
    healthy, but a candidate can't tell a late answer from one that will never come. Her proof still \#
    holds, but only for a network that's never late."

    system-models restart 3ac3f338dba76229 0
    +shown premise "A second winner" "There's more fine print. So far, nodes have been **crash-stop**: \#
    one that crashes is gone for good. But real servers reboot. Everyone has voted for n1, though two \#
    votes were enough. Can you elect somebody else as well?" "Winning takes two votes, and a node that \#
    has voted won't campaign."
    +shown goal "Get a second winner"
    +shown debrief "Any two majorities share a node, and that node is supposed to refuse the second \#
    candidate. But these nodes keep their votes only in memory, so a restart frees them to vote again. \#
    One forgetful node wouldn't have been enough, because all three had voted for n1."

    system-models durable 33a7f5032030e990 0
    +shown premise "Make it stick" "In the **crash-recovery** model, a node can come back without its \#
    memory. Choose when a vote is saved, and whether a node with an empty disk may rejoin." "The majority \#
    rule is on. n2 and n3 reboot just after n1 wins, and get empty disks at 2 s. n2 tries to campaign \#
    each time."
    +shown goal "Get through the reboots with one winner" "Get through the disk replacements, too"
    +shown debrief "Each vote was on disk before anyone heard of it, so the reboots changed nothing. n2 \#
    and n3 came back still knowing that they had voted for n1, so n2 didn't campaign."

    truetime price 9855b01b573926a0 0
    +shown premise "How little can you wait?" "A row stays locked during commit wait, so commits on a \#
    busy row wait in turn. Our clocks are off by 40 ms, but a cautious operator has raised ε to 250 ms. \#
    Speed things up." "Ten commits are about to hit row `x`, and then a deposit and a payment."
    +shown goal "Finish the ten commits in under 1.2 s" "Be sure that the deposit and the payment stay in \#
    order"
    +shown debrief "Here, T5 could start its wait only after T4's had ended. Each commit holds the row's \#
    lock for 2ε, so ten in a row take 20ε, and a smaller ε speeds them all up. But ε is a promise about \#
    the clocks, and yours still covers their 40 ms of error. Go below that, or skip the wait, and a \#
    leader can acknowledge a timestamp that's still in the future. So the quality of the clocks limits \#
    how fast a busy row can change."

    truetime outage a55c994e11d0888f 0
    +shown premise "Lose a region" "In plain two-phase commit, one badly timed crash leaves the \#
    participants stuck with their locks. Here's that moment again: Y has just voted yes, and can't back \#
    out. Can you block Spanner the same way?"
    +shown goal "Keep `y` locked until 2 s, in a region that's still up"
    +shown debrief "With two regions down, the survivor isn't a majority of either group, so it can't \#
    elect a leader or log an outcome. It can't just unlock `y`, either, because Y has voted yes, and X \#
    may have committed. It's the same blocking as in plain two-phase commit, but it took two regions to \#
    cause it. After any one crash, the other two would have finished the transfer."

    truetime audit edb5cc40553c052c 0
    +shown premise "Audit a stranded region" "Two transfers have committed, at timestamps 200 and 600 ms. \#
    Now `north` and the app are cut off from the other regions. An auditor wants the total of `x` and `y` \#
    from `north`, and won't wait. As of which timestamp will you read?"
    +shown goal "Get a total of $200 that includes at least one transfer"
    +shown debrief "Your timestamp was below the safe time, so `north` had everything it needed. The \#
    result is a stale read: it misses the second transfer, but it's a state that really existed. At 600 \#
    ms or later, `north` has that transfer's outcome for `x` but not for `y`, so it must either wait or \#
    report $10 missing. Spanner waits. In a partition, the minority side can read the past, but not the \#
    present."

    two-generals hook 8cfd4dde28d48c4b 0
    +shown premise "Both or neither" "In the **two generals problem**, two armies win if both attack at \#
    dawn, but one that attacks alone is defeated, and any messenger may be captured. So g1 sends the \#
    plan, and g2 replies with an **acknowledgment** (ack). g2 attacks if it has sent the ack, and g1 if \#
    it has received it. You're the enemy, and you can capture one messenger."
    +shown goal "Make one general attack alone"
    +shown debrief "g2 committed to attacking when it sent the ack, and g1 was still waiting to receive \#
    it. Capturing the plan would only have kept both in camp. And g1 can't just attack anyway, because \#
    from where it stands, a lost ack looks exactly like a lost plan."

    two-generals second 897be19836f16462 0
    +shown premise "Never trust the last message" "A clever aide spots the pattern: the last message is \#
    always the weak one. \"So let's exchange five acks, and not depend on the last two. g2 attacks if it \#
    has received ack 2, and g1 if it has received ack 3. Let them capture the last messenger!\" You still \#
    get only one." "The plan is on its way to g2."
    +shown goal "Make one general attack alone"
    +shown debrief "Ack 2 committed g2, and you captured ack 3, which would have committed g1. The aide \#
    is right that the last two messengers don't matter, but that only makes ack 3 the last one that does. \#
    However long the exchange is, one general commits first, and the next message can be lost." "All that \#
    an ack adds is one more level of \"I know that you know\", which each general's box counts."

    two-generals odds 62899b78db0d5125 0
    +shown premise "Play the odds" "Certainty is out, but you still have a war to win. Now you command \#
    both armies. Choose how many acks follow the plan, and how many messengers carry a copy of each \#
    message. The road between the camps, g1-g2, takes 1000 ms." "For 12 nights, the enemy will capture \#
    30% of all messengers."
    +shown goal "Use at most four messengers a night" "Attack together on all 12 nights"
    +shown debrief "The enemy kept capturing messengers, but the plan got through every night. A message \#
    needs only one copy to arrive (×2 means two copies), so each copy multiplies the risk of losing it by \#
    0.3. Four copies of the plan all get captured less than 1% of the time, but no number of copies gets \#
    that to zero."

    unreliable-networks hook 72e9cf4ae2da9490 0
    +shown premise "You are the network" "Now you get to be the network, and the clock stops for you \#
    whenever n1 sends a message. Will anyone notice if the driver misses a turn?"
    +shown goal "Make n2 read step 3 without step 2"
    +shown debrief "The driver missed a turn, and neither node saw an error. **Message loss** is silent: \#
    the network doesn't report what it drops, so as far as n1 knows, everything arrived."

    unreliable-networks act ad8831f7488014be 0
    +shown premise "Scramble the directions" "Losing messages isn't your only trick. This time, the \#
    driver gets every step, and still ends up in a lake."
    +shown goal "Make n2 receive 1 3 2 2 4 5, in that order"
    +shown debrief "Every step arrived, and the directions were still wrong. Each message travels on its \#
    own, so a later one can overtake one that's delayed. That's **reordering**. And since n2 reads \#
    whatever arrives, it took a **duplicate** for a new step."

    unreliable-networks reconnect 81c2dd83dc4b2fde 0
    +shown premise "Beat TCP" "\"We use TCP, so every message is read exactly once,\" says the engineer \#
    who wrote n1. Prove that wrong." "You join just after n1 sends message 3."
    +shown goal "Make n2 read a message twice, over TCP"
    +shown debrief "This is the moment when n1 gave up on the connection. n2 had read the messages that \#
    reached it, but its acks were lost. From where n1 sits, a lost ack looks exactly like a lost message, \#
    so it kept retransmitting. That did no harm, since TCP discards a duplicate (a \"dup\"). But now n1 \#
    is about to try again on a new connection."

    why-distribute near b4c7c3c56b939e0b 0
    +shown premise "Move it closer" "The bank's engineer wants this customer's next read to take less \#
    than 10 ms, instead of 151. You can change who answers reads, how soon Chicago acknowledges writes, \#
    and how soon it resends a lost message."
    +shown goal "Get a read answered in under 10 ms"
    +shown debrief "No faster computer could have helped. Light itself needs about 100 ms to get from \#
    Tokyo to Chicago and back through a cable. The only cure for that **round trip** is not to make it, \#
    so you let the replica in Tokyo answer." "That's the third reason, **geographic distribution**: keep \#
    a copy near everyone who needs it."

    why-distribute share 67d1ac3eb9bc7093 0
    +shown premise "Split the bill" "You now manage the servers for all three. You can buy or sell some, \#
    and choose a policy: `quota` holds each company to a third of them at most, and `fair` gives any idle \#
    server (□) to whoever has work, in turn." "It's 11 a.m., and each simulated second is an hour. From \#
    noon, the studio needs five servers. The other two need about three between them."
    +shown goal "Finish the studio's jobs by 7 p.m., without overspending"
    +shown debrief "With no extra servers, the work got done hours sooner, because the studio (█) could \#
    borrow whatever the others weren't using. On its own, it would have needed five, and they'd sit idle \#
    most of the day." "That's the fourth reason, **resource sharing**, and it's the business of cloud \#
    computing. Amazon, Microsoft and Google rent their machines to whoever needs them at the moment."

    """#
}
