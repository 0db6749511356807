city: Rome
