using System.Text;

namespace Swim.Node.Tests.Hosting;

/// <summary>
/// Describes a node's process that has stopped answering, so that the failure of a test tells which part of it stands still.
/// </summary>
internal static class ProcessReport
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The health page needs only the web server, the metrics also the state loop, and a lookup also the disk. The threads are listed before
    /// and after these probes, so one that spins shows by its processor time.
    /// </summary>
    public static async Task<string> OfAsync(int processId, Uri http)
    {
        var report = new StringBuilder(ThreadsOf(processId));
        using var client = new HttpClient { BaseAddress = http, Timeout = ProbeTimeout };
        foreach (var path in new[] { "/livez", "/metrics", "/v1/find?key=probe" })
            report.AppendLine(FormattableString.Invariant($"GET {path}: {await StatusOfAsync(client, path)}"));
        return report.Append(ThreadsOf(processId)).ToString();
    }

    private static async Task<string> StatusOfAsync(HttpClient client, string path)
    {
        try
        {
            using var response = await client.GetAsync(new Uri(path, UriKind.Relative));
            return response.StatusCode.ToString();
        }
        catch (Exception fault) when (fault is HttpRequestException or TaskCanceledException)
        {
            return fault.Message;
        }
    }

    private static string ThreadsOf(int processId) => string.Concat(Directory.GetDirectories($"/proc/{processId}/task").Select(Describe));

    // After the name come the state and, eleven and twelve fields later, the ticks in user and kernel mode.
    private static string Describe(string thread)
    {
        try
        {
            var stat = File.ReadAllText(Path.Combine(thread, "stat"));
            var nameEnd = stat.LastIndexOf(')') + 1;
            var fields = stat[nameEnd..].Split(' ', StringSplitOptions.RemoveEmptyEntries);
            return $"{stat[..nameEnd]} {fields[0]}, ticks {fields[11]}+{fields[12]}, in {File.ReadAllText(Path.Combine(thread, "wchan"))}\n";
        }
        catch (IOException)
        {
            return $"{thread} cannot be read\n";
        }
    }
}
