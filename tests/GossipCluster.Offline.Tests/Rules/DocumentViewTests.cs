using System.Text.Json.Nodes;
using GossipCluster.Offline.Rules;

namespace GossipCluster.Offline.Tests.Rules;

public sealed class DocumentViewTests
{
    [Slow]
    [Fact]
    public void Summaries_and_the_cache_show_what_the_steps_give_one_by_one()
    {
        for (var seed = 0; seed < 1_000; seed++)
        {
            var steps = Enumerable.Repeat("k", 12).Select(new RandomSteps(seed).Next).Where(step => ChangeLimits.Check([step]) is null);
            var numbered = steps.Select((step, place) => (Id: 170L * place, Step: step)).ToList();
            var view = new DocumentView();
            foreach (var (id, step) in numbered)
            {
                view.Add(id, step);
                view.Over(() => null);
            }

            foreach (var (oldest, _) in numbered)
            {
                var plain = new DocumentDraft(null);
                foreach (var (_, step) in numbered.Where(entry => entry.Id >= oldest)) plain.Apply(step, checksGuards: false);
                Assert.True(JsonNode.DeepEquals(plain.Document, view.Over(() => null)), $"Seed {seed}");
                view.Strike(oldest);
            }
        }
    }
}
