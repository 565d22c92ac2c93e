using System.Globalization;
using Swim.Chaos;
using Swim.Client;

// Called by chaos/run.sh, which makes the faults:
//   load SERVERS HISTORY SINK RATE CONSISTENCY plain|mixed    submits until it is told to end
//   worker SERVERS                           runs the tasks of a mixed load that need a worker
//   polyglot                                 runs the C# step of chaos/polyglot for the nodes in SWIM_SERVER
//   storm SERVERS HISTORY SINK CLIENTS       so many clients repeat one submission
//   stories SERVERS FOLDER GRACE_S           plays the stories of a soak until it is told to end
//   survey SERVERS HISTORY                   prints what the cluster shows of each acked workflow
//   pay SERVERS BANK SECONDS                 submits orders that roll back, and then checks the bank
//   till SERVERS LEDGER                      runs a workflow method and its steps
//   checkouts SERVERS FOLDER RUNS WAVES SECONDS    starts runs of that method, and then checks the ledger
//   depot SERVER LEDGER NAME VERSION         runs one of two versions of a workflow method
//   parcels SERVERS FOLDER SECONDS           starts runs of that method, and then checks which changes they took
//   node --FLAG VALUE...                     an application with an embedded node, which runs account entities
//   deposits SERVERS FOLDER ACCOUNTS WAVES WAVE_SIZE SECONDS    sends deposits to those entities, and then checks their statements
//   transfers SERVERS FOLDER WALLETS WAVES WAVE_SIZE SEED SECONDS    starts transfers between entities, and then checks the balances
//   isolation SERVERS LEDGER FOLDER wait|decide-alone NOTICE_S OBSERVE_S SECONDS    enqueues jobs around a partition, and counts starts
//   contests SERVERS FOLDER TASKS KEYS SECONDS    submits at-most-once tasks and contested keys, and then checks what ran
//   switch TAP,... SEED MIN_MS MAX_MS PERCENT    delays frames between these devices, and sends so many twice
//   watch SERVERS                            prints what the nodes notice of each other
//   detect SERVERS NAME,... STATE SECONDS    how long until each server sees these members in that state
//   check SERVERS HISTORY SINK SECONDS SCENARIO DETECT_MS PROOF CLOCKS_AHEAD_S    the scorecard
//   total CARDS SAMPLES PLAYS long|short     one scorecard from those of a soak's rounds
//   owners SERVERS CARD LOOK...              the scorecard with what `swim log inspect --buckets -o json` said of each node;
//                                            3: they differ, or a node does not say who they are
//   timeline TITLE NAME,... HISTORY SINK FAULTS SIGHTINGS    the run as SVG
// SERVERS: HOST:PORT,HOST:PORT,...
switch (args)
{
    case ["load", var servers, var history, var sink, var rate, var consistency, var mix]:
        await new Workload(Servers(servers), history, sink, Number(rate), consistency, mix == "mixed").RunAsync();
        return 0;
    case ["worker", var servers]:
        await Worker.RunAsync(Servers(servers));
        return 0;
    case ["polyglot"]:
        await PolyglotStep.ServeAsync();
        return 0;
    case ["storm", var servers, var history, var sink, var clients]:
        await Storm.RunAsync(Servers(servers), history, sink, Number(clients));
        return 0;
    case ["stories", var servers, var folder, var grace]:
        await new Stories(Servers(servers), folder, TimeSpan.FromSeconds(Number(grace))).RunAsync();
        return 0;
    case ["survey", var servers, var history]:
        await Survey.PrintAsync(Servers(servers), History.Read(history));
        return 0;
    case ["switch", var taps, var seed, var minMs, var maxMs, var percent]:
        using (var ending = new Ending())
        {
            var ports = taps.Split(',').Select(static name => new Tap(name)).ToList();
            Console.WriteLine(new SlowSwitch(ports, Number(seed), Number(minMs), Number(maxMs), Number(percent)).Run(ending.Token));
        }

        return 0;
    case ["watch", var servers]:
        await Lookout.RunAsync(Servers(servers));
        return 0;
    case ["total", var cards, var samples, var plays, var length]:
        Console.WriteLine(SoakTotal.Of(Scorecard.Read(cards), Growth.Read(samples), StoryVerdict.Read(plays), length == "long").ToJson());
        return 0;
    case ["timeline", var title, var names, var history, var sink, var faults, var sightings]:
        Console.Write(Timeline.Draw(title, names.Split(','), History.Read(history), sink, Fault.Read(faults), Sighting.Read(sightings)));
        return 0;
    case ["pay", var servers, var bank, var seconds]:
        using (var payments = new Payments(Servers(servers), bank, TimeSpan.FromSeconds(Number(seconds))))
            return await payments.RunAsync() ? 0 : 1;
    case ["till", var servers, var ledger]:
        await Checkout.ServeAsync(Servers(servers), new Ledger(ledger));
        return 0;
    case ["checkouts", var servers, var folder, var runs, var waves, var seconds]:
        using (var customers = new Customers(Servers(servers), folder, TimeSpan.FromSeconds(Number(seconds))))
            return await customers.RunAsync(Number(runs), Number(waves)) ? 0 : 1;
    case ["depot", var server, var ledger, var name, var version]:
        await new Depot(new Ledger(ledger), name).ServeAsync(server, Number(version));
        return 0;
    case ["parcels", var servers, var folder, var seconds]:
        using (var senders = new Senders(Servers(servers), folder, TimeSpan.FromSeconds(Number(seconds))))
            return await senders.RunAsync() ? 0 : 1;
    case ["node", .. var flags]:
        await Branch.ServeAsync(flags);
        return 0;
    case ["deposits", var servers, var folder, var accounts, var waves, var waveSize, var seconds]:
        using (var depositors = new Depositors(Servers(servers), folder, TimeSpan.FromSeconds(Number(seconds))))
            return await depositors.RunAsync(Number(accounts), Number(waves), Number(waveSize)) ? 0 : 1;
    case ["transfers", var servers, var folder, var wallets, var waves, var waveSize, var seed, var seconds]:
        using (var tellers = new Tellers(Servers(servers), folder, TimeSpan.FromSeconds(Number(seconds))))
            return await tellers.RunAsync(Number(wallets), Number(waves), Number(waveSize), Number(seed)) ? 0 : 1;
    case ["isolation", var servers, var ledger, var folder, var choice, var notice, var observation, var seconds]:
        var timeout = TimeSpan.FromSeconds(Number(seconds));
        var instances = Servers(servers).Select((server, index) => new Instance($"n{index}", server, timeout)).ToList();
        await new Isolation(instances, new Ledger(ledger), folder, TimeSpan.FromSeconds(Number(notice)), timeout)
        {
            DecidesAlone = choice == "decide-alone",
            Observation = TimeSpan.FromSeconds(Number(observation)),
        }.RunAsync();
        foreach (var instance in instances) await instance.DisposeAsync();
        return 0;
    case ["contests", var servers, var folder, var tasks, var keys, var seconds]:
        using (var contests = new Contests(Servers(servers), folder, TimeSpan.FromSeconds(Number(seconds))))
            return await contests.RunAsync(Number(tasks), Number(keys)) ? 0 : 1;
    case ["detect", var servers, var names, var state, var seconds]:
        var patience = TimeSpan.FromSeconds(Number(seconds));
        var elapsed = await Detection.OfAsync(Servers(servers), names.Split(','), state, patience);
        Console.WriteLine(elapsed is null ? "-1" : ((long)elapsed.Value.TotalMilliseconds).ToString(CultureInfo.InvariantCulture));
        return elapsed is null ? 1 : 0;
    case ["check", var servers, var history, var sink, var seconds, var scenario, var detectMs, var proof, var ahead]:
        var checker = new SetChecker(Servers(servers), History.Read(history), sink, TimeSpan.FromSeconds(Number(seconds)))
        {
            ClocksAheadMs = 1_000L * Number(ahead),
        };
        var card = await checker.CheckAsync(scenario, scenario.EndsWith("-majority", StringComparison.Ordinal), long.Parse(detectMs, CultureInfo.InvariantCulture));
        Console.WriteLine(card.WithProof(proof).ToJson());
        return card.Ok ? 0 : 1;
    case ["owners", var servers, var path, .. var looks]:
        if (await OwnersAsync(Servers(servers), looks) is not { } owners) return 3;
        var total = Scorecard.Read(path).Single().With(owners);
        Console.WriteLine(total.ToJson());
        return !owners.IsOk ? 3 : total.Ok ? 0 : 1;
    default:
        await Console.Error.WriteLineAsync("usage: chaos/run.sh SCENARIO; this program is a part of it");
        return 2;
}

static async Task<OwnersVerdict?> OwnersAsync(IReadOnlyList<ServerAddress> servers, string[] looks)
{
    try
    {
        return await new OwnersCheck(servers, looks).CompareAsync();
    }
    catch (SwimException failure)
    {
        await Console.Error.WriteLineAsync($"the owners cannot be told: {failure.Message}");
        return null;
    }
}

static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

static IReadOnlyList<ServerAddress> Servers(string list) =>
    [.. list.Split(',').Select(static text => ServerAddress.TryParse(text, out var address) ? address : throw new ArgumentException($"'{text}' is no HOST:PORT"))];
