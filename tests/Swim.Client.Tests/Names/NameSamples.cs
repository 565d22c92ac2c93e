using FsCheck;
using FsCheck.Fluent;

namespace Swim.Client.Tests.Names;

/// <summary>Generates valid names that a URL, a form or a command line could change, and the names that they could turn into.</summary>
internal sealed class NameSamples(string[] examples, string[] fragments)
{
    private const int GeneratedCount = 8;

    /// <summary>Keys, namespaces, events, members, headers, label values and workflow names: any text without control characters.</summary>
    public static NameSamples Texts { get; } = new(
        [
            " a ", " ", "\"a\"", "\" a \"", ",", "a/b", "a%2Fb", "%41", "a:b", "..", "-", "--", "--wait=yes", "-o:json", "a,b=c", "it's",
            new('x', 255),
        ],
        ["a", "B", " ", "\u00a0", "/", "\\", "%", "%2f", "+", "&amp;", "?", "#", "=", ":", ";", "\"", "<", "-", "/h", "@", "é", "😀"]);

    public static NameSamples Schedules { get; } =
        new(["report:7", "a:", ":", ".", "..", "-", "--", "-h", "pause", new('報', 64)], ["a", "B", "7", ":", ".", "-", "_", "é", "-s"]);

    /// <summary>Tasks, pools and handlers.</summary>
    public static NameSamples Identifiers { get; } = new(["..", "--", "-h", "a.0", "true", "1"], ["a", "B", "7", ".", "-", "_", "-o"]);

    /// <summary>Returns the name first, followed by what trimming, splitting, decoding or changing the case makes of it.</summary>
    public static string[] WithLookalikes(string name)
    {
        string[] all =
        [
            name, name.Trim(), name.Split(':', ',', '#', '?', '&')[0], name.ToUpperInvariant(), name.Replace('+', ' '), name.Trim('"'),
            name.Replace("/", "%2F"), name.Replace("%2F", "/", StringComparison.OrdinalIgnoreCase), name.Replace("=yes", "=true"), "other",
        ];
        return [.. all.Where(static one => one.Length > 0).Distinct()];
    }

    /// <summary>Checks the examples, and then generated names. FsCheck blocks, so it gets a thread of its own.</summary>
    public Task ForAllAsync(ulong seed, Func<string, Task> check) => Task.Factory.StartNew(
        () =>
        {
            var names = Gen.Choose(1, 6).SelectMany(length => Gen.Elements(fragments).ArrayOf(length), (_, parts) => string.Concat(parts));
            foreach (var example in examples) Check(Gen.Constant(example), 1);
            Check(names, GeneratedCount);

            void Check(Gen<string> source, int count) => Prop.ForAll(source.ToArbitrary(), name => check(name).GetAwaiter().GetResult())
                .Check(Config.QuickThrowOnFailure.WithMaxTest(count).WithQuietOnSuccess(true).WithReplay(seed, 0x9E3779B97F4A7C15));
        },
        CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
}
