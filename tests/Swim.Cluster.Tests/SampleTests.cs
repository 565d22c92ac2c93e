using System.Diagnostics;
using System.Text;
using System.Text.Json;
using Swim.Client;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cluster.Tests;

/// <summary>The samples give their results for files in every form in which people, spreadsheets and Windows save them, or say what is wrong with one.</summary>
public sealed class SampleTests(SampleTests.Node node) : IClassFixture<SampleTests.Node>
{
    private const string Revenue = "Îles du Sud (FR),259.80\nBaltica (PL),104.00\nNordwind (DE),64.90\nC9 (unknown),12.00\n";

    private static readonly string Samples = Path.Combine(RepositoryRoot(), "samples");
    private static readonly string Orders = File.ReadAllText(Path.Combine(Samples, "orders", "orders.csv"));
    private static readonly string Customers = File.ReadAllText(Path.Combine(Samples, "orders", "customers.csv"));

    /// <summary>The form's name; how it changes both files of samples/orders.</summary>
    public static TheoryData<string, Func<string, string>> Forms => new()
    {
        { "as it is", static text => text },
        { "Windows line ends", static text => text.ReplaceLineEndings("\r\n") },
        { "old Mac line ends", static text => text.ReplaceLineEndings("\r") },
        { "no final line end", static text => text.TrimEnd() },
        { "semicolons and decimal commas", static text => text.Replace(',', ';').Replace('.', ',') },
        { "tabs", static text => text.Replace(',', '\t') },
        { "all in quotes", static text => string.Concat(text.Split('\n')[..^1].Select(static line => $"\"{line.Replace(",", "\",\"")}\"\n")) },
        { "a title and an empty line above the columns", static text => "Export of 3 May 2024\n\n" + text },
        { "a line that tells Excel the separator", static text => "sep=,\n" + text },
        { "columns in the other order", static text => string.Concat(text.Split('\n')[..^1].Select(static line => $"{string.Join(',', line.Split(',').Reverse())}\n")).Replace("2,buoy,C1,1008", ",2,buoy,C1,1008") },
        { "column names in capitals, with spaces", static text => text[..text.IndexOf('\n')].ToUpperInvariant().Replace(',', ' ').Replace(" ", " , ").Replace('_', ' ') + text[text.IndexOf('\n')..] },
        { "empty rows and an empty column", static text => text.Replace("\n", ",\n").Replace("\nC2", "\n\n,,,\nC2").Replace("\n1004", "\n,,,,\n\n1004") },
        { "a comma in quotes", static text => text.Replace("rope", "\"rope, 10 m\"") },
        { "a line break in quotes", static text => text.Replace("rope", "\"rope\n10 m\"") },
        { "a space after each separator", static text => text.Replace(",", ", ") },
    };

    /// <summary>The file; what is in it in place of what; what the task says.</summary>
    public static TheoryData<string, string, string, string> Faults => new()
    {
        { "orders.csv", "12.50", "1.234", "orders.csv, line 2: '1.234' is no plain number" },
        { "orders.csv", "12.50", "\"1,234.50\"", "orders.csv, line 2: '1,234.50' is no plain number" },
        { "orders.csv", "180.00", "€ 180.00", "orders.csv, line 3: '€ 180.00' is no plain number" },
        { "orders.csv", "12.50", "12,50", "orders.csv, line 2: more values than columns" },
        { "orders.csv", "rope", "\"rope", "orders.csv, line " },
        { "orders.csv", "unit_price", "price", "orders.csv: no line with the columns order, customer, item, quantity, unit_price" },
        { "customers.csv", Customers, "", "customers.csv: no line with the columns customer, name, country" },
    };

    [PythonTheory]
    [MemberData(nameof(Forms))]
    [Trait("Speed", "Long")]
    public async Task Orders_gives_the_same_sums_for_a_file_with(string form, Func<string, string> change)
    {
        foreach (var encoding in new Encoding[] { new UTF8Encoding(false), new UTF8Encoding(true), Encoding.Unicode })
        {
            var run = await node.RunOrdersAsync(Save(change(Orders), encoding), Save(change(Customers), encoding));
            Assert.True(run.State == WorkflowState.Succeeded, $"{form}, {encoding.WebName}: {run}");
            using var output = JsonDocument.Parse(run.OutputJson);
            Assert.Equal(Revenue, output.RootElement.GetProperty("revenue").GetString());
            var rejected = output.RootElement.GetProperty("rejected").GetString()!.Split('\n');
            Assert.Equal(["1006", "1008"], rejected.Where(static line => line.StartsWith("100", StringComparison.Ordinal)).Select(static line => line[..4]));
        }
    }

    [PythonTheory]
    [MemberData(nameof(Faults))]
    [Trait("Speed", "Long")]
    public async Task Orders_names_what_it_cannot_read(string file, string text, string by, string says)
    {
        var run = await node.RunOrdersAsync(Utf8(file == "orders.csv" ? Orders.Replace(text, by) : Orders), Utf8(file == "orders.csv" ? Customers : Customers.Replace(text, by)));
        Assert.Contains(says, Assert.Single(run.Tasks, static task => task.State == TaskState.Failed).Error.Message, StringComparison.Ordinal);
    }

    [PythonFact]
    [Trait("Speed", "Long")]
    public async Task Orders_refuses_a_file_in_a_code_page_since_nobody_can_know_which()
    {
        var run = await node.RunOrdersAsync(Utf8(Orders), Encoding.Latin1.GetBytes(Customers));
        Assert.Contains("customers.csv, line 3: not in UTF-8. Save", Assert.Single(run.Tasks, static task => task.State == TaskState.Failed).Error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\n", "\n")]
    [InlineData("\n", "")]
    [InlineData("\r\n", "")]
    [InlineData("\n\n", "\n\n")]
    public async Task Text_statistics_counts_every_file_of_a_list(string between, string last)
    {
        var folder = Directory.CreateTempSubdirectory("swim-test-");
        try
        {
            var (one, two) = (Path.Combine(folder.FullName, "one.txt"), Path.Combine(folder.FullName, "two words.txt"));
            await File.WriteAllTextAsync(one, "a b\nc\n");
            await File.WriteAllTextAsync(two, "d\n");
            var document = await OutputOfAsync(Path.Combine(Samples, "text-statistics", "make-workflow.sh"), one + between + two + last);
            var run = await node.RunAsync(new SubmitWorkflowRequest { Document = document });
            using var output = JsonDocument.Parse(run.OutputJson);
            Assert.Equal((2, "3 4 8"), (output.RootElement.GetProperty("files").GetInt32(), output.RootElement.GetProperty("total").GetString()));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static byte[] Utf8(string text) => Encoding.UTF8.GetBytes(text);

    private static byte[] Save(string text, Encoding encoding) => [.. encoding.GetPreamble(), .. encoding.GetBytes(text)];

    private static async Task<string> OutputOfAsync(string program, string input)
    {
        using var process = Process.Start(new ProcessStartInfo(program) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        await process.StandardInput.WriteAsync(input);
        process.StandardInput.Close();
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.Equal(0, process.ExitCode);
        return output;
    }

    private static string RepositoryRoot()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, "Swim.Orchestrator.sln"))) folder = folder.Parent!;
        return folder.FullName;
    }

    /// <summary>One node that runs programs, for all samples.</summary>
    public sealed class Node : IAsyncLifetime
    {
        private TestCluster _cluster = null!;
        private SwimClient _client = null!;

        public async Task InitializeAsync()
        {
            _cluster = await TestCluster.StartAsync(1, static (_, options) => options with { AllowShell = true });
            _client = _cluster.Client(0);
        }

        public Task<Workflow> RunAsync(SubmitWorkflowRequest request) => _client.RunAsync(request);

        /// <summary>samples/orders with these files.</summary>
        public async Task<Workflow> RunOrdersAsync(byte[] orders, byte[] customers)
        {
            var folder = Directory.CreateTempSubdirectory("swim-test-");
            try
            {
                await File.WriteAllBytesAsync(Path.Combine(folder.FullName, "orders.csv"), orders);
                await File.WriteAllBytesAsync(Path.Combine(folder.FullName, "customers.csv"), customers);
                return await RunAsync(new SubmitWorkflowRequest
                {
                    Document = await File.ReadAllTextAsync(Path.Combine(Samples, "orders", "workflow.yaml")),
                    InputJson = JsonSerializer.Serialize(new { folder = folder.FullName }),
                });
            }
            finally
            {
                folder.Delete(recursive: true);
            }
        }

        public async Task DisposeAsync()
        {
            _client.Dispose();
            await _cluster.DisposeAsync();
        }
    }
}

internal sealed class PythonFactAttribute : FactAttribute
{
    public static string? WhyMissing => SearchPath.Find("python3") is null ? "Python is missing. Run: apt-get install python3" : null;

    public override string? Skip => WhyMissing;
}

internal sealed class PythonTheoryAttribute : TheoryAttribute
{
    public override string? Skip => PythonFactAttribute.WhyMissing;
}
