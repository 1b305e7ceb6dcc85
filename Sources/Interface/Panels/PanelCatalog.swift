/// Every panel, in the order in which Tab and `v` visit them.
let panelTypes: [any Panel.Type] = [
  DiagramPanel.self,
  SpaceTimePanel.self,
  BarsPanel.self,
  DeliveriesPanel.self,
  SettingsPanel.self,
  LessonPanel.self,
  ConditionsPanel.self,
  InspectorPanel.self,
  HistoryPanel.self,
  EventsPanel.self,
  TimelinePanel.self,
]
