using System.Diagnostics;
using System.Globalization;
using Microsoft.Extensions.Logging;
using Swim.Client.Workflows;
using Swim.Cluster.Tests;

namespace Swim.Application.Tests.Jobs;

/// <summary>The test host uses invariant globalization, so these checks run in a child process that loads ICU.</summary>
public sealed class CultureTests
{
    public const string Command = "cultures";

    [IcuFact, Trait("Speed", "Long")]
    [Trait("Runs", "Always")]
    public async Task Every_kind_of_culture_reaches_the_handler_in_a_process_with_another_default()
    {
        using var child = Process.Start(new ProcessStartInfo("dotnet", [typeof(CultureTests).Assembly.Location, Command])
        {
            RedirectStandardError = true,
            Environment =
            {
                ["DOTNET_SYSTEM_GLOBALIZATION_INVARIANT"] = "0",
                ["DOTNET_SYSTEM_GLOBALIZATION_PREDEFINED_CULTURES_ONLY"] = "0",
                ["LC_ALL"] = "fi_FI.UTF-8",
            },
        })!;
        try
        {
            var errors = await child.StandardError.ReadToEndAsync().WaitAsync(TimeSpan.FromMinutes(5));
            await child.WaitForExitAsync();
            Assert.True(child.ExitCode == 0, errors);
        }
        finally
        {
            child.Kill();
        }
    }

    internal static async Task RunInChildAsync()
    {
        Assert.Equal("1,5", 1.5.ToString(new CultureInfo("de-DE")));
        var own = Customize("th-TH", static culture => culture.DateTimeFormat.Calendar = new GregorianCalendar());
        own.NumberFormat.NumberDecimalDigits = 1;
        CultureInfo.DefaultThreadCurrentCulture = CultureInfo.DefaultThreadCurrentUICulture = own;
        await using var cluster = new SwimTestCluster(static swim => swim.AddTasks<Printer>().AddWorkflows<Printing>().PropagateCulture());
        await cluster.SettleAsync();
        var client = cluster.Client;
        CultureInfo[] kinds = [own, .. Kinds()];
        var pairs = kinds.Zip(kinds).Concat(kinds.Zip(kinds.Skip(1))).ToList();

        foreach (var pair in pairs)
        {
            (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture) = pair;
            var expected = Printer.Print();
            var job = await client.EnqueueAsync((Printer _) => Printer.Print());
            var method = await client.EnqueueAsync((Printing p) => p.RunAsync());
            var parent = await client.EnqueueAsync((Printer p) => p.ForwardAsync());
            CultureInfo.CurrentCulture = CultureInfo.CurrentUICulture = own;
            var child = client.Workflow(await parent.ResultAsync());
            string?[] printed = [await job.ResultAsync(), await method.ResultAsync(), await child.ResultAsync<string>()];
            Assert.True(printed.All(text => text == expected), string.Join('\n', printed.Prepend(expected)));
        }

        CultureInfo.CurrentCulture = CultureInfo.CurrentUICulture = new CultureInfo("de-DE");
        foreach (var formats in new[] { "", "[", "null", """{"Name":1}""", """{"Name":"de-DE","DayNames":[]}""", """{"a":1,"a":2}""" })
        {
            var headers = new Dictionary<string, string> { ["swim-culture-formats"] = formats };
            var job = await client.EnqueueAsync((Printer _) => Printer.Print(), new() { Headers = headers, Attempts = 1 });
            Assert.Contains("CULTURE_UNAVAILABLE", (await Assert.ThrowsAsync<WorkflowFailedException>(() => job.ResultAsync())).Message);
        }

        CultureInfo.CurrentCulture = Customize("de-DE", static culture => culture.NumberFormat.NaNSymbol = new string('x', 5_000));
        var tooLarge = await Assert.ThrowsAsync<ArgumentException>(() => client.EnqueueAsync((Printer _) => Printer.Print()));
        Assert.Contains("swim-culture-formats", tooLarge.Message);
    }

    private static CultureInfo[] Kinds() =>
    [
        CultureInfo.InvariantCulture,
        CultureInfo.GetCultureInfo("th-TH"),
        .. "de-DE fr tr-TR ar-SA fa-IR sr-Latn-RS zh-CN es-419 en-PL xx-YY de-DE_phoneb de-DE-u-co-phonebk en-US-POSIX"
            .Split(' ').Select(static name => new CultureInfo(name)),
        Customize("", static culture => culture.NumberFormat.NumberGroupSizes = [2]),
        Customize("de-DE", static culture => culture.NumberFormat = NumberFormatInfo.InvariantInfo),
        Customize("en-US", static culture => culture.DateTimeFormat = new CultureInfo("ru-RU").DateTimeFormat),
        Customize("en-GB", static culture => culture.DateTimeFormat.LongDatePattern = "yyyy 'week day' ddd"),
        Customize("en-GB", static culture => culture.DateTimeFormat.DateSeparator = "~"),
        Customize("en-GB", static culture => culture.DateTimeFormat.Calendar.TwoDigitYearMax = 2099),
        Customize("ja-JP", static culture => culture.DateTimeFormat.Calendar = new JapaneseCalendar()),
        Customize("he-IL", static culture => culture.DateTimeFormat.Calendar = new HebrewCalendar()),
        Customize("ar-SA", static culture => culture.DateTimeFormat.Calendar = new HijriCalendar { HijriAdjustment = 1 }),
        CultureInfo.ReadOnly(Customize("fr-CH", static culture => culture.TextInfo.ListSeparator = "|")),
        new DerivedCulture(),
    ];

    private static CultureInfo Customize(string name, Action<CultureInfo> change)
    {
        var culture = new CultureInfo(name);
        change(culture);
        return culture;
    }

    public sealed class Printer(ISwimJobs jobs)
    {
        [SwimTask("culture:print")]
        public static string Print() => $"{Sample(CultureInfo.CurrentCulture)} / {Sample(CultureInfo.CurrentUICulture)}";

        [SwimTask("culture:forward")]
        public async Task<string> ForwardAsync() => (await jobs.EnqueueAsync<Printer>(_ => Print())).Id;

        private static string Sample(CultureInfo culture) => string.Format(
            culture, "{0} {1:N} {1:C} {2:d} {2:F} {3} {4} {5} {6}", culture.Name, -1234.5m, new DateTime(2027, 1, 31, 15, 4, 5),
            culture.TextInfo.ToUpper("i"), culture.TextInfo.ListSeparator, culture.CompareInfo.Compare("äb", "ad", CompareOptions.None),
            culture.DateTimeFormat.Calendar.TwoDigitYearMax);
    }

    public sealed class Printing(WorkflowContext workflow)
    {
        [SwimWorkflow("printing")]
        public async Task<string> RunAsync() => await workflow.CallAsync((Printer _) => Printer.Print());
    }

    private sealed class DerivedCulture() : CultureInfo("nl-NL")
    {
        public override NumberFormatInfo NumberFormat { get; set; } = new() { CurrencySymbol = "credits" };
    }

    private sealed class IcuFactAttribute : FactAttribute
    {
        private static readonly string[] Libraries = ["/usr/lib", "/usr/lib64"];

        public override string? Skip =>
            !OperatingSystem.IsLinux() || Libraries.Where(Directory.Exists).Any(HasIcu) ? null : "ICU is missing. Install libicu.";

        private static bool HasIcu(string folder) => Directory
            .EnumerateFiles(folder, "libicuuc.so*", new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 1 }).Any();
    }
}
