using System.Text.RegularExpressions;
using Xunit;

namespace Swim.Core.Tests.Tidy;

/// <summary>The alerting rules agree with the manual. The check <c>prometheus</c> evaluates them.</summary>
public sealed partial class AlertsTests
{
    private const string Rules = "docs/operations/prometheus-alerts.yml";

    [Theory]
    [InlineData("docs/operations/monitoring.md")]
    [InlineData("tests/integration/prometheus/alerts.test.yml")]
    public void Every_alert_is_explained_and_tested(string file) => Assert.Equal(NamesIn(Rules, AlertName()), NamesIn(file, AlertName()));

    [Fact]
    public void The_rules_use_only_metrics_that_exist() =>
        Assert.Empty(NamesIn(Rules, MetricName()).Except(NamesIn("docs/reference/metrics.md", MetricName())));

    private static IEnumerable<string> NamesIn(string file, Regex pattern) =>
        pattern.Matches(Repository.Read(file)).Select(static match => match.Value).Distinct().Order(StringComparer.Ordinal);

    [GeneratedRegex("""(?<=alert: |alertname="|^\| `)Swim[A-Z]\w+""", RegexOptions.Multiline)]
    private static partial Regex AlertName();

    [GeneratedRegex(@"\bswim_[a-z_]+")]
    private static partial Regex MetricName();
}
